import { writeFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { openAlertmanager } from "../../../src/app/open-alertmanager.ts";
import { systemClock } from "../../../src/app/system.ts";
import { peekStore } from "../../../src/app/view-store.ts";
import { AlertmanagerApi } from "../../../src/config/sections/alertmanager-api.ts";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { ACTIONS } from "../../../src/slack/ids.ts";
import { postAlerts, startAlertmanager } from "../../support/alertmanager.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { ROLE, startPostgresql } from "../../support/postgresql.ts";
import { describeOnBoth } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { startSurroundings, type Surroundings } from "./night-fixture.ts";
import { holds } from "../../support/slack-actions.ts";
import { PEOPLE } from "../../support/slack-people.ts";
import { serveProcess } from "../../support/program/serve-process.ts";

const PATIENCE_MS = 90_000;

const cardsOf = ({ slack }: Surroundings): readonly string[] =>
  slack.messages().flatMap(({ threadTs, text }) => (threadTs === undefined ? text.split(" ", 2).join(" ") : []));

const cardWith = async ({ slack }: Surroundings, ...texts: readonly string[]) =>
  await slack.waitForMessage((message) => message.threadTs === undefined && holds(message, ...texts), PATIENCE_MS);

async function hasSeen({ directory, env }: Surroundings, problem: string): Promise<true | undefined> {
  const { memories } = await peekStore({ path: `${directory}/sealwatch.db` }, ["prod"], { env, logger: silentLogger });
  return memories.some(({ memory }) => memory.includes(problem)) || undefined;
}

describeOnBoth(["vault", "openbao", "postgresql"], "two replicas on PostgreSQL, which nothing scrapes,", (product) => {
  it("post a sealed leader once but not the election, open its runbook, and resolve it after one of them has died", async () => {
    await using server = await startPostgresql();
    await using around = await startSurroundings({ product, nodes: 3 });
    const { host, port } = server;
    const file = `${around.directory}/password`;
    await writeFile(file, ROLE.password);
    const login = { user: ROLE.user, password: { file }, tls: { mode: "disable" } };
    const store = { postgres: { host, port, database: await server.createDatabase(), ...login } };
    const { cluster, slack, env } = around;
    const config = await around.configure({ alertmanager: undefined, exporter: undefined, store });
    await using first = await serveProcess(config, env);
    await using _second = await serveProcess(config, env);
    const node = await cluster.activeNode();

    await node.seal();
    const card = await cardWith(around, `${node.name} of prod is sealed`);
    await slack.as(PEOPLE.alice).click(card.ts, ACTIONS.openRunbook);
    await slack.waitForMessage((reply) => reply.threadTs === card.ts && holds(reply, "operator unseal"), PATIENCE_MS);
    await first.kill("SIGKILL");
    await node.unseal();
    // Waits for the alert, which resolves later than the run ends, because the dead replica's lock must expire first.
    await slack.waitForMessage(({ text }) => text.startsWith("Resolved: VaultNodeSealed"), PATIENCE_MS);

    expect(cardsOf(around)).toEqual(["Resolved: VaultNodeSealed"]);
  }, 400_000);
});

describeOnBoth(["vault", "openbao", "alertmanager"], "sealwatch, which nothing scrapes,", (product) => {
  it("posts nothing for a quick restart with auto-unseal, and the quorum for a node that stays down", async () => {
    await using kms = await openBaoForTest({ product, nodes: 1 });
    // Uses fast elections. With Vault's default timing, restarted nodes wait 15 to 30 s to elect, and that outage
    // rightly gets a card.
    await using around = await startSurroundings({
      product,
      nodes: 3,
      seal: { type: "transit", from: kms },
      multiplier: 1,
    });
    const { cluster, env } = around;
    await using _served = await serveProcess(await around.configure({ alertmanager: undefined }), env);

    await cluster.stop();
    await waitFor("a look at the stopped cluster", async () => await hasSeen(around, "majority-lost"));
    await Promise.all(cluster.nodes.map(async (node) => await node.start()));
    await waitUntilSettled(cluster);
    await cluster.node("vault-2").kill();
    await cardWith(around, "VaultQuorumAtRisk", "vault-2");

    expect(cardsOf(around)).toEqual(["Firing: VaultQuorumAtRisk"]);
  }, 240_000);

  it("respects Alertmanager's silence, and lets its alert join the card", async () => {
    await using around = await startSurroundings({ product, nodes: 1 });
    const { cluster, directory, env } = around;
    const listen = `127.0.0.1:${(await findFreePorts(1, portsOfWorker()))[0]}`;
    const hook = { webhookUrl: `http://${listen}/alertmanager`, bearerToken: env["WEBHOOK"] ?? "" };
    await using alertmanager = await startAlertmanager({ ...hook, directory, groupBy: ["vault_cluster"] });
    const api = { urls: [alertmanager.address] };
    const file = await around.configure({ listen, "alertmanager.api": api, "slack.postProblems": true });
    await using _served = await serveProcess(file, env);
    const client = openAlertmanager(AlertmanagerApi.parse(api), { env });
    const matchers = [{ name: "alertname", operator: "=", value: "VaultNodeSealed" }] as const;
    const now = systemClock.now();
    await client.create({ matchers, startsAt: now, endsAt: now + 3_600_000, createdBy: "bob", comment: "planned" });
    client.close();

    await cluster.node("vault-0").seal();
    await cardWith(around, "VaultClusterSealed");
    await postAlerts(alertmanager.address, [{ labels: { alertname: "VaultClusterSealed", vault_cluster: "prod" } }]);
    await cardWith(around, "reported by sealwatch and Alertmanager");
    await cluster.node("vault-0").unseal();
    await cardWith(around, "*Resolved*");

    expect(cardsOf(around)).toEqual(["Resolved: VaultClusterSealed"]);
  }, 240_000);
});
