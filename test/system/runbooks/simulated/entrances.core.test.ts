import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { builtinRunbooks } from "../../../../src/runbook/catalog/layout.ts";
import { RECOVERY_RUNBOOKS } from "../../../../src/vocabulary/recovery-runbook.ts";
import { loadTests } from "../../../../src/runbook-test/load-tests.ts";
import { shippedFile } from "../../../support/shipped-files.ts";
import { recoveryTitle } from "../../../support/shipped-wording.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";
import { pattern } from "../../../support/text-matchers.ts";
import { compareEntrances, everySetting, findDisagreements, otherSettings } from "./entrances.ts";

jest.setTimeout(300_000);

const { suites } = await loadTests([builtinRunbooks]);

/** Takes every ninth setting. The slow tier tests all of them. */
const sample = (settings) => settings.filter((_setting, index) => index % 9 === 0);

describe("every entrance begins with the action of status (P13)", () => {
  it("in a sample of the recovery's states, and with faults that stop no node", async () => {
    const { disagreements, runbooks } = await compareEntrances(suites, [
      ...sample(everySetting("shamir", "vault")),
      ...sample(everySetting("awskms", "openbao")),
      ...otherSettings(),
    ]);

    expect(disagreements).toEqual([]);
    expect(runbooks).toEqual(
      expect.arrayContaining([...[...RECOVERY_RUNBOOKS].filter((id) => id !== "lost-member"), "kms-unavailable"]),
    );
  });

  it('catches a runbook that asks "gone for good?" before a start', async () => {
    await using directory = await temporaryDirectory();
    for (const file of ["lost-peer.yaml", "lost-peer.test.yaml"]) {
      const text = await readFile(shippedFile(file), "utf8");
      await writeFile(join(directory.path, file), text.replace(/suspects: '.*'/u, "suspects: node"));
    }
    const planted = await loadTests([directory.path]);

    const { disagreements } = await findDisagreements([...planted.suites, ...suites], {
      faults: [{ stop: ["vault-2"] }],
    });

    expect(disagreements).toEqual([
      expect.stringMatching(
        pattern`"${recoveryTitle("start", { nodes: ["vault-2"] })}\.", but lost-peer begins at gone`,
      ),
    ]);
  });
});
