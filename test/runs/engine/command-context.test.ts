import { describe, expect, it } from "@jest/globals";
import { nodeCommand } from "../../../src/vocabulary/node-command.ts";
import { commandContextIn } from "../../../src/runs/engine/command-context.ts";
import type { OpenRun, Values } from "../../../src/runs/engine/run.ts";

const KNOWN = "https://a/proxy";

function commandAfter(check: string, result: Values, name: "unseal" | "deletePod"): string {
  const site = { placement: { nodes: [{ name: "a", address: KNOWN, pod: "vault-0" }] } };
  const run = { site, phase: { name: "checking", call: { name: check, with: { node: "b" } } } };
  return nodeCommand(name, ["a", "b"], {
    product: "vault",
    ...commandContextIn(result, run as unknown as OpenRun, "step"),
  });
}

describe("the commands of a run", () => {
  const moved = { addresses: [{ name: "a", address: "https://moved", pod: "" }] };
  const api = { endpoints: ["a", "b"].map((name) => ({ name, url: `https://${name}` })) };

  it.each([
    ["cluster.next-step", moved, ["https://moved", "NODE_ADDRESS"]],
    ["vault.seal-status", { address: "https://b" }, [KNOWN, "https://b"]],
    ["vault.cluster-nodes", { api, balancer: "" }, [KNOWN, "https://b"]],
    ["vault.cluster-nodes", { api, balancer: "a" }, ["NODE_ADDRESS", "https://b"]],
    ["vault.raft-peers", { address: "https://b:8201" }, [KNOWN, "NODE_ADDRESS"]],
  ])("follow %s with %j", (check, result, addresses) => {
    expect(commandAfter(check, result, "unseal").match(/(?<=-address=).*/gu)).toEqual(addresses);
  });

  it("keep a pod's name that a check does not know", () => {
    expect(commandAfter("cluster.next-step", moved, "deletePod")).toContain("pod vault-0 ");
  });
});
