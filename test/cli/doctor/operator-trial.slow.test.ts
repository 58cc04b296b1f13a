import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { actions } from "../../../src/actions/registry.ts";
import { createPollCluster } from "../../../src/app/diagnose.ts";
import { systemClock, systemTimers } from "../../../src/app/system.ts";
import { examineCluster } from "../../../src/cli/doctor/examine.ts";
import { operator } from "../../../src/cli/doctor/rules/tokens.ts";
import { usedActions } from "../../../src/cli/subcommands/policy.ts";
import type { Verdict } from "../../../src/cli/verdict.ts";
import { createDiagnosis } from "../../../src/diagnosis/diagnosis.ts";
import { describeWith } from "../../support/real.ts";
import { startOperatorFixture, type OperatorFixture } from "../../vault/minting/operator-fixture.ts";

describeWith(["openbao"], "sealwatch doctor on a real OpenBao that mints", () => {
  let fixture: OperatorFixture;

  beforeAll(async () => {
    fixture = await startOperatorFixture();
  });

  afterAll(async () => {
    await fixture[Symbol.asyncDispose]();
  });

  const evaluate = async (): Promise<readonly Verdict[]> => {
    const [config] = fixture.settings.config.clusters;
    if (config === undefined) throw new Error("no cluster is configured");
    const exam = await examineCluster({
      config,
      cluster: fixture.cluster,
      diagnose: createPollCluster(createDiagnosis(), systemClock),
      collectors: [],
      actions: usedActions(fixture.settings),
      wantsStandbyMetrics: false,
      clock: systemClock,
      timers: systemTimers,
      onSlow: () => {},
    });
    return operator.evaluate({ ...exam, backups: [] });
  };

  it("mints and revokes for every action in use, with what sealwatch prints and nothing more", async () => {
    const minting = [...actions.values()].filter(({ grants }) => grants.length > 0);
    expect(await evaluate()).toEqual([
      { level: "ok", seen: `a token was minted and revoked for each of ${minting.length} actions in use` },
    ]);
    for (const token of fixture.tokens())
      expect(await fixture.withToken(token, "GET", "sys/internal/ui/mounts")).toBe(403);
  });

  it("names the one policy that is missing", async () => {
    await fixture.asRoot("DELETE", "sys/policies/acl/sealwatch-vault-step-down");
    expect(await evaluate()).toEqual([
      {
        level: "problem",
        seen: expect.stringContaining("vault.step-down: Vault has no policy sealwatch-vault-step-down"),
        fix: expect.stringContaining("`sealwatch policy actions`"),
      },
    ]);
    await fixture.repair();
  });

  it("says once what is wrong with the role for all", async () => {
    await fixture.asRoot("DELETE", "auth/token/roles/sealwatch-operator");
    expect(await evaluate()).toEqual([
      {
        level: "problem",
        seen: expect.stringMatching(
          /unknown role sealwatch-operator.* \(the same for vault\.[a-z-]+, .*vault\.step-down\)$/u,
        ),
        fix: expect.stringContaining("`sealwatch policy actions`"),
      },
    ]);
    await fixture.repair();
  });
});
