import { evaluateMember } from "../facts/members.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** With only one address, sealwatch cannot query the member, and so cannot tell whether its machine is gone. */
export const unheardMember = defineProblem({
  name: "unheard-member",
  severity: "warning",
  says: "A member of {cluster} does not answer its leader: it is sealed, stopped or disconnected.",
  helps: [
    "Run `vault status` on its machine.",
    { orders: "start", at: "closed-nodes", text: "Then start or unseal it." },
    "sealwatch has only one address and cannot ask it.",
  ],
  runbook: "diagnose",
  alert: "VaultMemberUnheard",
  settlesMs: 300_000,
  needs: ["members"],
  find: ({ members, entry, at }) => {
    const lost = members.filter(
      (member) => member.node === undefined && evaluateMember(member, { progress: undefined }, at) === "lost",
    );
    return entry === undefined || lost.length === 0
      ? []
      : [{ detail: lost.map(({ id, address }) => `${id} at ${address}`).join(", ") }];
  },
});
