import { definitionPath, parentOf, stepAtPath, type RunbookWithIncludes } from "../runbook/steps.ts";

/** The step ids that runbooks had in a release, and may have lost since. Any other unknown id is a mistake. */
const RELEASED_IDS: Readonly<Record<string, string>> = {
  "sealed-node":
    "look deliberate balancer answers left_out neighbour kube pod host events crash log pod_trouble silent has_data spare member seal leaderless already membership summary tolerance migration queue several each now platform its_pod key_shares kms unsealed after election led listed caught_up others caught done",
  "no-leader":
    "look deliberate views empty sealed cause mended unsteady over unseen no_node kube alive seal way bring_back still untried copies stop peers election lead clocks ports host numbers now fine hand_over step_down settled repair final members after done removed",
  "kms-unavailable":
    "look seal metric key kube logs log state restarters freeze key_back gone agrees rescue returns heals told back still works restart pod now others budget evict same again unseals new_log halt end key_end leads verify caught_up done",
  "lost-peer":
    "look leaderless silent spared no_raft member quiet safe kube pod claims host events log seal gone remove removed left replace wipe evict pod_now claims_now joined votes caught_up whole next",
  "lost-member": "look leaderless members gone remove whole next",
  "high-latency":
    "look leaderless measure requests_before commits_before leases_before verdict audit leases key_service limit limited repair_client unlimit repair again hand_over caught_up step_down well stays_well still_well done left_quota",
  upgrade:
    "look situation problems versions needed unfinished removed ready destination own_snapshot no_destination replication secondaries secondaries_first plugins no_plugins ceremonies audit kubernetes set pause between notes read notes_of_target rehearsed snapshot snapshot_source saved_by_hand storage_backup plan kept image rolling template pause_again on_delete steady order seal can_lead budget pod announce restart same_pod same_turn leader_platform stop_leader declined elected rescue outage_stop in_storage halt_all copy_data recover unrecovered rescued former others join_empty now platform its_pod key_shares recovered took_over node_platform replace_stop swap new_leads swap_leader started new_pod log unseal rejoin_stop back calm proof rollout resume mounts done left undo health_before backup backup_until health health_after",
  "rollback-upgrade":
    "look versions risky order kubernetes set image standbys safe template remove still_safe volumes delete pod restart same_pod by_hand_stop replace_pod replace rejoin seal unseal back restore_needed unfinished other_storage known held alone replication loss agreed image_for_all healing stop_healing scale_down stop_all aside emptied scale_to_one first empty throw_away temporary restore halt_pod start_pod halt reopen led same data scale_to_all join proof restore_healing done left undo",
  "reopen-after-seal":
    "situation findings storage kubernetes set cut_off own_access scale_up scale_by_hand first answers now seal pod shares budget restart pod_now start led how_to_list which_list listed prefix revoke_list revoke_prefix by_hand keyring rotate still rest its_seal its_pod its_restart its_pod_now open caught_up standbys standby_pod reload standby_now standby_platform standby_its_pod standby_key_shares rejoined keys credentials let_in proof healers restore_healers done left still_cut_off",
};

/** Whether the path leads to or through a step that a shipped runbook has lost. */
export function wasRemoved(book: RunbookWithIncludes, path: string): boolean {
  const parent = parentOf(path)?.path;
  if (stepAtPath(book, path) !== undefined) return false;
  if (parent !== undefined && stepAtPath(book, parent) === undefined) return wasRemoved(book, parent);
  return (
    RELEASED_IDS[runbookOf(book, parent)]?.split(" ").includes(definitionPath(path).split(".").at(-1) ?? "") === true
  );
}

export function runbookOf(book: RunbookWithIncludes, block: string | undefined): string {
  if (block === undefined) return book.runbook.id;
  const step = stepAtPath(book, block);
  return step !== undefined && "include" in step ? step.include : runbookOf(book, parentOf(block)?.path);
}

/** Whether the recovery loop has changed this shipped runbook's steps. */
export function wasRewritten(id: string): boolean {
  return Object.hasOwn(RELEASED_IDS, id);
}
