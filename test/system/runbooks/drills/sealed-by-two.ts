import { approvedBy, type StepHandler } from "./run-drill.ts";

export const sealedByTwo: StepHandler = approvedBy("bob", "carol");

/** What no call can seal on Vault is closed as the run says: restarted under Shamir, stopped under auto-unseal. */
export const closedByHand: StepHandler = async ({ fixture: { cluster }, loaded: { run } }) => {
  const instruction = run.status === "open" && run.phase.name === "manual" ? run.phase.text : "";
  for (const node of cluster.nodes.filter(({ name, pid }) => pid !== undefined && instruction.includes(name))) {
    const { body } = await cluster.call(node, "GET", "sys/seal-status", undefined, "");
    await node.kill();
    if ((body as { type: string }).type === "shamir") await node.start();
  }
};
