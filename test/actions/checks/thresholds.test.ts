import { describe, expect, it } from "@jest/globals";
import { disks } from "../../../src/actions/checks/disks.ts";
import { host } from "../../../src/actions/checks/host.ts";
import { readAccess } from "../../../src/actions/checks/sealwatch-read-access.ts";
import { createPollCluster, diagnosisServices } from "../../../src/app/diagnose.ts";
import { openDiagnosis } from "../../../src/app/open-diagnosis.ts";
import { token } from "../../../src/cli/doctor/rules/tokens.ts";
import { Config } from "../../../src/config/schema.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { exam, tokenExam } from "../../cli/doctor/exam.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const GIB = 2 ** 30;
const DAY = 86_400;

const disk = (path: string, percent: number, gibibytes = 100) => {
  const used = (gibibytes * GIB * percent) / 100;
  return { path, used, free: gibibytes * GIB - used, usedPercent: percent };
};

/** The problems that `status` finds on this machine, and the context of a run in the same process. */
async function diagnose(thresholds: object, machine: object) {
  const fake = createFakeCluster(["active"]);
  fake.answers.set("sys/host-info", { data: machine });
  const config = Config.parse({
    clusters: [{ name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:8200" }] }],
    exporter: { collectors: ["host"] },
    thresholds,
  });
  const { forStatus, forRuns } = openDiagnosis({
    config: () => config,
    env: {},
    logger: silentLogger,
    memories: { list: async () => [] },
    view: async () => undefined,
  });
  const context = contextOf(fake);
  const { problems, consequences } = await createPollCluster(forStatus, context.clock)(fake.cluster, context);
  const services = { ...diagnosisServices(forRuns, context.clock), pause: async () => {} };
  return { found: [...problems, ...consequences].map(({ name }) => name), context: { ...context, services } };
}

describe("the checks of a runbook agree with status", () => {
  const LOW = { diskLowPercent: 60, diskFullPercent: 70, diskFullFreeGibibytes: 50 };

  it.each([
    [{}, [disk("/", 85)], []],
    [{}, [disk("/", 85.01)], ["disk-low"]],
    [{}, [disk("/", 95)], ["disk-low"]],
    [{}, [disk("/", 95.01)], ["disk-full", "disk-low"]],
    [{}, [disk("/", 98, 1000)], ["disk-low"]],
    [{}, [disk("/", 98, 1000), disk("/audit", 96)], ["disk-full", "disk-low"]],
    [LOW, [disk("/", 60)], []],
    [LOW, [disk("/", 60.01)], ["disk-low"]],
    [LOW, [disk("/", 70)], ["disk-low"]],
    [LOW, [disk("/", 70.01)], ["disk-full", "disk-low"]],
    [{ diskLowPercent: 92.5 }, [disk("/", 92.5)], []],
    [{ diskLowPercent: 92.5 }, [disk("/", 92.6)], ["disk-low"]],
    [{ diskLowPercent: 98 }, [disk("/", 96)], ["disk-full"]],
  ])("with the thresholds %j on the disks %j", async (thresholds, machine, problems) => {
    const { found, context } = await diagnose(thresholds, { disk: machine });
    const critical = problems.includes("disk-full");

    expect(found.filter((name) => name.startsWith("disk-"))).toEqual(problems);
    expect(await disks.read(context, {})).toMatchObject({
      nodes: [{ state: problems.length > 0 ? "full" : "room", critical }],
    });
    expect(await host.read(context, {})).toMatchObject({ full_names: critical ? ["vault-0"] : [] });
  });

  it.each([
    [70, false],
    [70.1, true],
  ])("with a memory threshold of 70 on %d percent", async (used, isLow) => {
    const memory = { total: 1000, available: 1000 - 10 * used };
    const { found, context } = await diagnose({ memoryUsedPercent: 70 }, { memory });

    expect(found.includes("memory-low")).toBe(isLow);
    expect(await host.read(context, {})).toMatchObject({ memory_names: isLow ? ["vault-0"] : [] });
  });
});

it.each([
  [{}, "full", 60],
  [{ percent: 80 }, "room", 80],
])("vault.disks with the input %j finds the state %s, and gives the target %d", async (input, state, target) => {
  const { context } = await diagnose({ diskLowPercent: 60 }, { disk: [disk("/", 75)] });

  expect(await disks.read(context, input)).toMatchObject({ nodes: [{ state }], target_percent: target });
});

it.each([
  [365, 20, "good"],
  [32, 7, "good"],
  [32, 6, "short-lived"],
  [32, 2, "ending"],
])("doctor and sealwatch.read-access agree on a token of %d days with %d left", async (days, left, state) => {
  const life = { expiresAtSeconds: 1, ttlSeconds: left * DAY, creationTtlSeconds: days * DAY };
  const access = {
    origin: { kind: "token", file: "", variable: "TOKEN", mount: "", role: "" },
    finding: { is: "valid", accessor: "", policies: [], lacks: [], life },
  };
  const context = { ...contextOf(createFakeCluster(["active"])), services: { readAccess: async () => access } };

  expect(await readAccess.read(context, {})).toMatchObject({ state });
  expect(token.evaluate(exam({ token: tokenExam({ token: { value: life } }) }))).toMatchObject([
    { level: state === "good" ? "ok" : "warning" },
  ]);
});
