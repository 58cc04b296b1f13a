import { z } from "zod";
import { FOLLOWER_LAG } from "../../diagnosis/evaluation/limits.ts";
import type { AutopilotState, RaftServer } from "../../vault/endpoints/raft.ts";
import { defineCheck, readTextList } from "../action.ts";
import { nodeRead } from "../shared/calls.ts";
import { memberNames, RAFT_VIEW_POLICY } from "../shared/raft.ts";

const MAX_MEMBERS = 100;

/**
 * Looks for a raft member that was not there before, and reports its progress: non-voter, voter, healthy, caught up. It
 * need not be configured here, because the leader and autopilot report all of this. Autopilot calls a member healthy as
 * long as it hears from it, even if the member receives no data, so the lag is reported too.
 */
export const newMember = defineCheck({
  name: "vault.new-member",
  summary: "Follow a new member of raft until it votes",
  input: z.strictObject({
    known: z
      .string()
      .min(1)
      .describe(
        "The raft ids from before, at most 100, separated by commas. The id of a removed member may be reused.",
      ),
  }),
  output: z.object({
    joined: z
      .boolean()
      .describe("Raft lists a member that is not in `known`. If not, the other values are false, 0 or empty."),
    id: z
      .string()
      .describe("The new member's raft id. Of several new members, the first that is not ready is described."),
    name: z.string().describe("Its configured name, or its raft id if it is not configured."),
    address: z.string().describe("Its host and cluster port."),
    voter: z.boolean().describe("It has a vote."),
    healthy: z.boolean().describe("Autopilot calls it healthy, which it does even if the member receives no data."),
    lag: z.int().describe("Entries behind the leader according to autopilot, whose data is up to ten seconds old."),
    caught_up: z.boolean().describe("Autopilot knows it, and `lag` is at most 100."),
    ready: z.boolean().describe("It is a voter, healthy and caught up."),
    members: z.int().describe("How many members are new."),
  }),
  sentence: (result) =>
    result.joined
      ? `${result.name} has joined: ${result.voter ? "voter" : "non-voter"}, ${result.healthy ? "healthy" : "unhealthy"}, ${result.caught_up ? "caught up" : "not caught up"}.`
      : "No new node has joined.",
  policy: RAFT_VIEW_POLICY,
  read: async (context, { known: text }) => {
    const known = readTextList({ check: "vault.new-member", input: "known", text, most: MAX_MEMBERS });
    const active = await context.cluster.activeNode(nodeRead(context));
    const [{ servers }, autopilot] = await Promise.all([
      active.raftConfiguration(nodeRead(context)),
      active.autopilotState(nodeRead(context)),
    ]);
    const names = memberNames(context, servers);
    const found = servers
      .filter(({ nodeId }) => !known.includes(nodeId))
      .map((server) => ({ ...describe(server, autopilot), name: names.get(server.nodeId) ?? server.nodeId }));
    const least = found.find(({ ready }) => !ready) ?? found[0];
    // The steps that follow need its address, which may be new.
    if (least?.ready === true && context.cluster.nodes.every(({ name }) => name !== least.name))
      await context.cluster.oneAddress?.refresh(context.signal, true);
    return { joined: least !== undefined, ...(least ?? NO_MEMBER), members: found.length };
  },
});

const NO_MEMBER = {
  id: "",
  name: "",
  address: "",
  voter: false,
  healthy: false,
  lag: 0,
  caught_up: false,
  ready: false,
};

function describe({ nodeId: id, address, voter }: RaftServer, { servers, leader }: AutopilotState) {
  const own = servers.find((server) => server.id === id);
  const leading = servers.find((server) => server.id === leader);
  const lag = Math.max(0, (leading?.lastIndex ?? 0) - (own?.lastIndex ?? 0));
  const healthy = own?.healthy === true;
  const caughtUp = own !== undefined && lag <= FOLLOWER_LAG.runbook;
  return { id, address, voter, healthy, lag, caught_up: caughtUp, ready: voter && healthy && caughtUp };
}
