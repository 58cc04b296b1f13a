import { evaluateCluster, type Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import type { RecoveryNode, RecoveryState } from "../../../src/diagnosis/recovery/state.ts";
import { buildClusterState, member, NOW, type NodeSketch } from "../cluster-state.ts";
import { followers, has, isRaft, nameOf, where, type Model, type ModelNode } from "./model.ts";

function stateOf({ process, disk }: ModelNode): RecoveryNode["state"] {
  if (process === "stopped") return disk === "dead" ? "unreachable" : "stopped";
  if (process === "frozen") return "hanging";
  return disk === "empty" ? "uninitialized" : process;
}

/** Computes directly what the diagnosis would see, which is much faster than running the diagnosis. */
export function observe(model: Model): RecoveryState {
  const { setup, leader, listed } = model;
  const following = followers(model);
  const hidesNodes = setup.platform === "balancer";
  const kmsFails = model.kms === "reported" && leader !== -1;
  const nodes = model.nodes.map((node, index): RecoveryNode => {
    const isHealthy = following.includes(index);
    return {
      name: nameOf(index),
      state: hidesNodes && !isHealthy ? "hidden" : stateOf(node),
      role: has(listed.voters, index) ? "voter" : has(listed.members, index) ? "non-voter" : "non-member",
      isHealthy,
      isConfigured: !hidesNodes,
      mayStop: !kmsFails || node.process === "sealed",
      mayBeStale: false,
      ...(node.hasError &&
        node.disk === "intact" && {
          error: { since: 0, isOfKms: false, isExit: node.process === "stopped", cause: "broken" },
        }),
    };
  });
  return {
    ha: isRaft(model) ? "raft" : "lock",
    seal: setup.seal,
    isOnKubernetes: setup.platform === "kubernetes",
    leader: leader === -1 ? undefined : nameOf(leader),
    membership: leader === -1 ? "remembered" : "current",
    hidesNodes,
    nodes: nodes.filter(({ role }) => !hidesNodes || role !== "non-member"),
    problems: kmsFails ? [{ name: "key-service-away", order: "kms" }] : [],
    seals: [],
  };
}

const FAILURES = { stopped: "closed", unreachable: "unreached", hanging: "silent" };

function sketchOf(model: Model, index: number): NodeSketch {
  const state = stateOf(model.nodes[index]);
  const isAuto = model.setup.seal === "auto";
  const leader = followers(model).includes(index) ? nameOf(model.leader) : "";
  return (
    FAILURES[state] ?? {
      state: state === "unsealed" ? (index === model.leader ? "active" : "standby") : state,
      seal: { type: isAuto ? "transit" : "shamir", recoverySeal: isAuto, storageType: model.setup.storage ?? "raft" },
      health: { haConnectionHealthy: leader !== "" },
      leader: {
        leaderAddress: leader && `https://${leader}:8200`,
        leaderClusterAddress: leader && `https://${leader}:8201`,
      },
    }
  );
}

/** Runs the real diagnosis on the model's responses, assuming that sealwatch has seen the last leader. */
export function diagnose(model: Model): Evaluation {
  const { setup, leader, listed } = model;
  const members = where(model, (_node, index) => isRaft(model) && has(listed.members, index)).map((index) => {
    const healthy = followers(model).includes(index);
    return member(nameOf(index), {
      healthy,
      lastContactMs: healthy ? 1000 : 60_000,
      leader: index === leader,
      ...(!has(listed.voters, index) && { voter: false, staysNonVoter: true }),
    });
  });
  const isAuto = setup.seal === "auto";
  const layout = { storage: setup.storage ?? "raft", seal: { type: isAuto ? "transit" : "shamir", isAuto } };
  const keyService = { leader: nameOf(leader), isUsable: model.kms !== "reported", lastUsedAt: undefined };
  const state = buildClusterState({
    only: [],
    nodes: Object.fromEntries(model.nodes.map((_node, index) => [nameOf(index), sketchOf(model, index)])),
    facts: { layout, ...(leader !== -1 && { members, keyService }) },
    last: { members: { value: members, at: NOW - 5000 } },
  });
  return evaluateCluster(PROBLEMS, state, undefined).evaluation;
}
