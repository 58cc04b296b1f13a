import { writeFile } from "node:fs/promises";
import { userInfo } from "node:os";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { call } from "../../cli/captured-io.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { startPrometheus } from "../../support/prometheus.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { PANELS, runPanel } from "../dashboards/grafana.ts";

const ALERT = "VaultKeyringOld";
const CLUSTERS = ["prod", "stage"];

describeOnBoth(["vault", "openbao", "prometheus"], "a threshold of one of two clusters", (product) => {
  it("is followed by the rules, the dashboard, status and the runbooks after a reload", async () => {
    await using directory = await temporaryDirectory();
    await using prod = await openBaoForTest({ product, nodes: 1, tls: false });
    await using stage = await openBaoForTest({ product, nodes: 1, tls: false });
    const [file, rules] = [join(directory.path, "sealwatch.yaml"), join(directory.path, "sealwatch.rules.yaml")];
    const env = { PROD: prod.rootToken, STAGE: stage.rootToken };
    const sealwatch = async (...args: readonly string[]) => (await call([...args, "--config", file], env)).out;
    const configure = async (ofStage: object, sections: object = {}): Promise<void> => {
      const entry = (name: string, { nodes }: typeof prod) => ({
        name,
        nodes: nodes.map((node) => ({ name: node.name, address: node.address })),
        token: { env: name.toUpperCase() },
      });
      const clusters = [entry("prod", prod), { ...entry("stage", stage), ...ofStage }];
      const access = { people: [{ name: "alice", role: "approver", cli: userInfo().username }] };
      const common = { access, listen: "127.0.0.1:0", store: { path: join(directory.path, "sealwatch.db") } };
      await writeFile(file, stringify({ ...common, thresholds: { keyringAgeDays: 400 }, clusters, ...sections }));
    };
    await configure({});
    await writeFile(rules, await sealwatch("alerts", "--set", `${ALERT}.for=1s`));
    await using served = await serveProcess(file, env);
    await using prometheus = await startPrometheus({
      directory: directory.path,
      scrape: [{ job: "sealwatch", targets: [new URL(served.address).host], intervalMs: 3000 }],
      rules: [rules],
    });
    const until = async (query: string) => await waitFor(query, async () => (await prometheus.query(query))[0]);
    const panel = PANELS.find(({ title }) => title === "Age of the storage key");
    const complaints = async (cluster: string) => {
      const now = Date.now() / 1000;
      const view = { prometheus: prometheus.address, cluster, from: now, to: now, step: 3 };
      const colours = panel === undefined ? [] : await runPanel(panel, view);
      return {
        alert: (await prometheus.query(`ALERTS{alertname="${ALERT}", vault_cluster="${cluster}"}`)).length > 0,
        problem: (await served.get(`/probe?target=${cluster}`)).includes('problem="keyring-old",vault_node'),
        dashboard: colours.map(({ name }) => name).join() !== "good",
        status: (await sealwatch("status", cluster)).includes("due for rotation"),
        runbook: (await sealwatch("run", "first-look", `cluster=${cluster}`)).includes("due for rotation"),
      };
    };
    const everywhere = (is: boolean) => ({ alert: is, problem: is, dashboard: is, status: is, runbook: is });

    await until(`count(cluster:sealwatch_threshold:last{name="keyringAgeDays"} == 400) == ${CLUSTERS.length}`);
    await until(`count(sealwatch_keyring_install_timestamp_seconds) == ${CLUSTERS.length}`);
    expect(await complaints("stage")).toEqual(everywhere(false));

    const sections = { prometheus: { url: prometheus.address } };
    await configure({ thresholds: { keyringAgeDays: 0 } }, sections);
    served.hangUp();
    await prometheus.waitForAlert(ALERT, "firing", 60_000);

    expect(await complaints("stage")).toEqual(everywhere(true));
    expect(await complaints("prod")).toEqual(everywhere(false));
    const agreeing = await sealwatch("doctor");
    expect(agreeing).not.toMatch(/keyringAgeDays|lacks \d+ of/u);

    await writeFile(
      rules,
      await sealwatch("alerts", "--set", "keyringAgeDays=400", "--set", "VaultLeasesMany.enabled=false"),
    );
    process.kill(prometheus.pid, "SIGHUP");
    await prometheus.waitForAlert(ALERT, "inactive", 60_000);
    await until('cluster:sealwatch_threshold:last{vault_cluster="stage", name="keyringAgeDays"} == 400');

    const differing = (await sealwatch("doctor")).replaceAll(/\s+/gu, " ");
    expect(differing).toContain("keyringAgeDays of stage is 400, not 0");
    expect(differing).not.toContain("keyringAgeDays of prod");
    expect(differing).toContain("VaultLeasesMany");
  }, 600_000);
});
