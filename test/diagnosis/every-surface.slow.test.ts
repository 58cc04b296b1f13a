import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { readClusterAlerts } from "../../src/app/cluster-alerts.ts";
import { DEFAULT_COLLECTORS } from "../../src/config/sections/exporter.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { DEFAULT_COMMAND } from "../../src/vocabulary/slash-command.ts";
import { sealedOnPurposeBy } from "../support/shipped-wording.ts";
import { abortedBy, answeredBy, runDrill, doneBy } from "../system/runbooks/drills/run-drill.ts";
import { startDrill, type DrillFixture } from "../system/runbooks/drills/drill-fixture.ts";
import { closedByHand, sealedByTwo } from "../system/runbooks/drills/sealed-by-two.ts";
import { allTextOf } from "../system/runbooks/drills/inspect.ts";
import { postAlerts, startAlertmanager } from "../support/alertmanager.ts";
import { openBaoForTest } from "../support/openbao.ts";
import { ROLE, startPostgresql } from "../support/postgresql.ts";
import { startPrometheus } from "../support/prometheus.ts";
import { describeOnBoth, describeWith } from "../support/real.ts";
import { impatient, writeRules } from "../support/rules.ts";
import { PEOPLE } from "../support/slack-people.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { restart } from "../system/outages/operator.ts";

const SENTENCE = sealedOnPurposeBy("erin");
const RUNBOOK_TEXTS = {
  meaning: "An intruder.",
  impact: "Vault stops.",
  verify: "It is sealed.",
  escalate: "Page security.",
};
const WRAPPER = {
  id: "acme-emergency",
  title: "Emergency seal",
  ...RUNBOOK_TEXTS,
  rollback: "Reopen it.",
  inputs: { cluster: { type: "cluster" } },
  steps: [{ id: "shipped", include: "emergency-seal" }],
};

/** Queries each surface until it shows this, because some cache a poll's result for seconds. Returns all that they said. */
async function seeEverywhere({ terminal, slack, app }: DrillFixture, wanted: RegExp): Promise<string> {
  const bob = slack.as(PEOPLE.bob);
  const surfaces: Readonly<Record<string, () => Promise<string>>> = {
    status: async () => await terminal("status"),
    doctor: async () => await terminal("doctor"),
    web: async () => await (await fetch(app.address)).text(),
    slack: async () =>
      await bob.slash(DEFAULT_COMMAND, "status").then(() => JSON.stringify(slack.ephemerals(PEOPLE.bob).at(-1))),
    home: async () => await bob.openHome().then(() => JSON.stringify(slack.homes(PEOPLE.bob))),
  };
  const said: string[] = [];
  for (const [name, read] of Object.entries(surfaces))
    said.push(
      await waitFor(`${String(wanted)} in ${name}`, async () => [await read()].find((text) => wanted.test(text)), {
        timeoutMs: 40_000,
        everyMs: 1000,
      }),
    );
  return said.join("\n");
}

async function seeAlertsAskForNoUnsealing(fixture: DrillFixture): Promise<void> {
  const { directory, app, slack } = fixture;
  await using prometheus = await startPrometheus({
    directory,
    scrape: [{ job: "sealwatch", targets: [new URL(app.address).host], intervalMs: 3000 }],
    rules: await writeRules(directory, await impatient()),
  });
  await prometheus.waitForAlert("VaultNoActiveNode", "firing", 60_000);
  const pages = (await prometheus.alerts()).filter(
    ({ labels }) => labels["severity"] === "critical" && "vault_cluster" in labels,
  );
  expect(pages.length).toBeGreaterThan(1);
  for (const { annotations } of pages) expect(annotations["description"]).not.toMatch(/Unseal|Start|Bring/u);
  const result = await readClusterAlerts(
    { prometheus: { url: prometheus.address, timeout: 1000 }, env: {}, view: async () => undefined },
    "prod",
  );
  expect(result.firing.map(({ name }) => name)).toContain("VaultNoActiveNode");
  await fixture.alert("firing", { alertname: "VaultClusterSealed", runbook: "no-leader" });
  expect(JSON.stringify(await slack.waitForMessage(({ text }) => text.includes("VaultClusterSealed")))).toMatch(
    SENTENCE,
  );
}

describeOnBoth(["vault", "openbao", "prometheus", "postgresql"], "a seal by a team's own runbook", (product) => {
  it("is named everywhere until the cluster is unsealed, and a later accident is not", async () => {
    await using own = await temporaryDirectory();
    await using server = product === "vault" ? await startPostgresql() : undefined;
    const password = { file: join(own.path, "password") };
    await writeFile(password.file, ROLE.password, { mode: 0o600 });
    await writeFile(join(own.path, "acme-emergency.yaml"), stringify(WRAPPER));
    const postgres = server && {
      host: server.host,
      port: server.port,
      database: await server.createDatabase(),
      user: ROLE.user,
      password,
      tls: { mode: "disable" },
    };
    await using fixture = await startDrill(
      { product, nodes: 3, tls: false },
      { config: () => ({ runbooks: { directories: [own.path] }, ...(postgres && { store: { postgres } }) }) },
    );
    await runDrill(
      fixture,
      { command: "runbook acme-emergency prod", by: "erin" },
      {
        "shipped.reason": answeredBy("erin", "a token leaked"),
        "shipped.silent": doneBy("erin"),
        "shipped.measure": answeredBy("erin", "seal everything"),
        "shipped.seal_all": sealedByTwo,
        "shipped.stop_open": closedByHand,
        "shipped.rounds[0].guard": async (moment) => {
          await seeAlertsAskForNoUnsealing(fixture);
          expect(await seeEverywhere(fixture, SENTENCE)).not.toMatch(/unseal (?:them|it|the)|enter them/iu);
          await abortedBy("erin", "security takes over")(moment);
        },
      },
    );
    for (const command of ["runbook sealed-node prod vault-1", "runbook no-leader prod"]) {
      const { ended } = await runDrill(fixture, { command }, {});
      expect([ended.run, allTextOf(ended)]).toMatchObject([{ result: "stopped" }, expect.stringMatching(SENTENCE)]);
    }

    await Promise.all(fixture.cluster.nodes.map(async (node) => await restart(node)));
    await seeEverywhere(fixture, /is unsealed, although prod is meant to be sealed/u);
    const done = doneBy("alice");
    await runDrill(
      fixture,
      { command: "runbook reopen-after-seal prod" },
      {
        ...Object.fromEntries(["findings", "cut_off", "by_hand", "credentials", "let_in"].map((step) => [step, done])),
        storage: answeredBy("alice", "no"),
        which_list: answeredBy("alice", "none"),
        prefix: answeredBy("alice", "none"),
      },
    );
    await waitFor("the seal's end", async () => !(await fixture.scrape()).includes('operation="seal"') || undefined, {
      timeoutMs: 60_000,
    });
    await fixture.stopApp();
    for (const node of fixture.cluster.nodes) await node.kill().then(async () => await node.start());
    expect(await fixture.terminal("status")).toContain("operator unseal");
  }, 300_000);
});

describeWith(["openbao", "alertmanager"], "what alerts", () => {
  it("shows everywhere: a trend, and a disabled transit key, which holds up an upgrade", async () => {
    await using home = await temporaryDirectory();
    await using kms = await openBaoForTest({ nodes: 1, tls: false, namePrefix: "kms", clusterName: "kms" });
    await using alertmanager = await startAlertmanager({
      directory: home.path,
      webhookUrl: (await kms.activeNode()).address,
      groupWait: "1h",
      groupBy: ["alertname"],
    });
    const [token, active] = [{ file: join(home.path, "token") }, await kms.activeNode()];
    await writeFile(token.file, kms.rootToken, { mode: 0o600 });
    const transit = { address: active.address, keyName: "unseal-prod", token };
    await using fixture = await startDrill(
      { product: "openbao", nodes: 3, tls: false, seal: { type: "transit", from: kms } },
      {
        entry: () => ({ kmsKeys: [{ name: "unseal", refresh: "5s", transit }] }),
        config: () => ({
          alertmanager: { token: { env: "WEBHOOK" }, api: { urls: [alertmanager.address] } },
          exporter: { collectors: [...DEFAULT_COLLECTORS, "host"] },
          thresholds: { memoryUsedPercent: 0, keyringAgeDays: 0 },
        }),
      },
    );
    await postAlerts(alertmanager.address, [
      {
        labels: { alertname: "VaultLeaderFlapping", vault_cluster: "prod" },
        annotations: { summary: "The leader of prod keeps changing." },
        endsAt: "2099-01-01T00:00:00Z",
      },
    ]);
    await kms.call(active, "DELETE", "transit/keys/unseal-prod/soft-delete");

    const { ended } = await runDrill(
      fixture,
      { command: "runbook upgrade prod version=2.8.0 snapshot=before.snap" },
      {
        "first_recovery.restore_kms": async (moment) => {
          expect(moment.loaded.run).toMatchObject({ phase: { text: expect.stringContaining("cannot unseal") } });
          await abortedBy("alice", "not tonight")(moment);
        },
      },
    );
    expect(ended.run).toMatchObject({ result: "aborted", gates: [] });
    await seeEverywhere(fixture, /^(?=.*KMS key of prod is disabled)(?=.*VaultLeaderFlapping)/su);

    await kms.call(active, "POST", "transit/keys/unseal-prod/soft-delete-restore", {});
    expect(await fixture.terminal("status")).toMatch(
      /^prod: Degraded(?=.*out\s+of\s+memory)(?=.*due\s+for\s+rotation)/su,
    );
  }, 300_000);
});
