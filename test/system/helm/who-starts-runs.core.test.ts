import { expect, it } from "@jest/globals";
import { parse } from "yaml";
import { isExporterOnly, needsStore } from "../../../src/config/exporter-only.ts";
import { Config } from "../../../src/config/schema.ts";
import { describeWith } from "../../support/real.ts";
import { access, cluster, render, type Rendered } from "./render.ts";

const SECRET = { env: "SECRET" };
const CASES = [
  {},
  { access: { people: [], groups: [] }, schedule: [] },
  { access: { breakGlass: { enabled: true } } },
  { access },
  { access: { groups: [{ name: "ops", role: "approver" }] } },
  { slack: { appToken: SECRET, botToken: SECRET, channel: "C0VAULT" } },
  { signIn: { sessionKey: SECRET } },
  { schedule: [{ name: "drill", runbook: "restore-drill", when: "0 9 * * 1" }] },
  { alertmanager: { token: SECRET } },
  { store: { postgres: { host: "db", password: SECRET } } },
  { probes: [{ name: "shop", url: "https://shop.example.org" }] },
];

const configOf = ({ all }: Rendered): Config =>
  Config.parse(parse(all.map(({ data }) => data?.["config.yaml"] ?? "").join("")));

describeWith(["helm"], "the chart and the program", () => {
  it.each(CASES)("agree on whether anybody can start a run with %j", async (more) => {
    const kubernetes = { namespace: "vault", statefulSet: "vault" };

    const release = await render({ config: { clusters: [cluster({ kubernetes })], ...more } });

    expect(release.of("Role").length === 0).toBe(isExporterOnly(configOf(release)));
  });

  it.each([
    { alertmanager: { token: SECRET } },
    { auditLog: {} },
    { serverLogs: { push: { token: SECRET } } },
    { clusters: [cluster({ backups: [{ name: "s3", s3: { bucket: "backups" }, take: { every: "1h" } }] })] },
    { clusters: [cluster({ nodes: [{ name: "a", address: "https://a:8200", auditLog: { file: "/audit/a.log" } }] })] },
  ])("keep on a claim what an exporter stores with %j", async (more) => {
    const release = await render({ config: { clusters: [cluster()], ...more } });

    expect(needsStore({ ...configOf(release), store: {} })).toBe(true);
    expect(release.of("PersistentVolumeClaim")).toHaveLength(1);
    const pair = { replicas: 2, persistence: { enabled: false }, config: { clusters: [cluster()], ...more } };
    await expect(render(pair)).rejects.toThrow("config.store.postgres");
  });

  it("give the exporter alone a store only on a claim", async () => {
    const config = { clusters: [cluster()] };

    expect(needsStore(configOf(await render({ config })))).toBe(false);
    expect(needsStore(configOf(await render({ config, persistence: { enabled: true } })))).toBe(true);
  });
});
