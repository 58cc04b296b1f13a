import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { generatedFiles } from "../../../tools/generate.ts";

describe("the generated files", () => {
  it("are current: run `npm run generate` after a change of a collector, an action, an option, a runbook or an alert", async () => {
    for (const [path, text] of await generatedFiles()) {
      expect({ path, text: await readFile(join(packageRoot, path), "utf8") }).toEqual({ path, text });
    }
  });

  it("include a new alert after one run", async () => {
    const model = PROBLEMS.find(({ name }) => name === "misplaced-member");
    const files = await generatedFiles([...PROBLEMS, { ...model, name: "added", alert: "VaultAdded" }]);

    expect([...files].flatMap(([path, text]) => (text.includes("VaultAdded") ? path : []))).toEqual(
      expect.arrayContaining(["alerts/problems.rules.yaml", "docs/reference/alerts.md", "docs/reference/runbooks.md"]),
    );
  });

  it("write no empty policy, which Vault would refuse, for an action that does not call Vault", async () => {
    const script = (await generatedFiles()).get("docs/policies/actions.sh");

    expect(script).toContain("sealwatch-vault-step-down");
    expect(script).not.toContain("sealwatch-exec-run");
  });

  it("hold every collector, check, action and option", async () => {
    const files = await generatedFiles();
    expect(files.get("docs/reference/metrics.md")).toContain("`sealwatch_node_sealed`");
    expect(files.get("docs/reference/actions.md")).toContain("### `vault.raft-remove-peer`");
    expect(files.get("docs/reference/configuration.md")).toContain("`clusters[].nodes[].address`");
    expect(files.get("docs/policies/runbooks.hcl")).toContain(
      'path "sys/storage/raft/remove-peer" { capabilities = ["update"] }',
    );
  });
});
