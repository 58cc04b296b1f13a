/* Version 1.2.0 stores what people pasted into paths and logins, and this version takes it out. Needs the git history. */
import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { systemClock } from "../../../src/app/system.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { startSlackStandIn } from "../../support/slack/stand-in.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { call } from "../../cli/captured-io.ts";
import { allow, auditLogOf } from "../outages/client-environment.ts";
import { requireBinary } from "../../support/binaries.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { findLeak, shareOf } from "../../support/planted-secrets.ts";
import { ROLE, startPostgresql, type RunningPostgresql } from "../../support/postgresql.ts";
import { describeOnBoth } from "../../support/real.ts";
import { sendAlert } from "../../support/send-alert.ts";
import { ACCESS, PEOPLE, USERS } from "../../support/slack-people.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { extractRelease } from "./extract-release.ts";

const RELEASE = "1589e897";
const TOKENS = {
  BOT: "xoxb-canary-bot-token-0001",
  APP: "xapp-canary-app-token-0001",
  HOOK: "the-token-of-the-webhook-0123456789",
};
const TABLES = ["records", "diagnoses", "alert_groups", "messages", "outbox"];
const PATIENT = { timeoutMs: 90_000, everyMs: 1000 };

const SHARES = [
  "Qm9xT2dVbw7/Hp19zKavvK0lx/JkRmCAE1IsW6TVUIcA",
  "Xr4/8fKq+Zt1mWb7/LpD0vYs3Hn6Gc9Ja2eU5oNiQzA=",
  `${shareOf(2).slice(0, 14)}/${shareOf(4).replaceAll("/", "").slice(0, 28)}7`,
] as const;
const PASSWORDS = ["Winter2027sunshine", "correct/horse!battery"] as const;
const ORDINARY = "kv/TeamAlpha/0b1e7c52-93af-4d10-8c6e-5a7f2d9e4b31/web-7xk9zq4wvb-x2x4z";

const RUNBOOK = {
  id: "wait",
  title: "Wait",
  meaning: "An open run makes the history keep writes.",
  impact: "None.",
  verify: "Nothing.",
  escalate: "Nobody.",
  inputs: { cluster: { type: "cluster" } },
  steps: [{ id: "wait", title: "Wait", manual: "Wait for the upgrade." }],
};

const leaksIn = (text: string) => [...SHARES, ...PASSWORDS].filter((secret) => findLeak(text, secret));

async function paste(cluster: OpenBaoCluster): Promise<void> {
  const node = await cluster.activeNode();
  const cli = async (token: string, ...args: string[]) => {
    const env = { VAULT_ADDR: node.address, VAULT_TOKEN: token };
    await promisify(execFile)(requireBinary(cluster.product), args, { env }).catch(() => undefined);
  };
  // The history keeps only one read of the root token. `kv put` begins with a read too, so writes use another token.
  const writer = await cluster.createToken(allow("kv/*").policy);
  await cluster.call(node, "POST", "auth/userpass/login/ann", { password: "her-password" }, "");
  await cli(writer, "kv", "put", `kv/${SHARES[1]}`, "key=value");
  await cli(writer, "kv", "put", `kv/${SHARES[2]}`, "key=value");
  await cluster.call(node, "POST", ORDINARY, { key: "value" });
  await cli(cluster.rootToken, "kv", "get", SHARES[0]);
  for (const name of PASSWORDS)
    for (let attempt = 0; attempt < 30; attempt++)
      await cluster.call(
        node,
        "POST",
        `auth/${attempt < 5 ? "userpass" : "mistyped"}/login/${name}`,
        { password: "ann" },
        "",
      );
}

describeOnBoth(["vault", "openbao", "postgresql"], "secrets that were pasted into paths and logins", (product) => {
  const shared = new AsyncDisposableStack();
  let [cluster, postgresql, release] = [] as unknown as [OpenBaoCluster, RunningPostgresql, string];

  beforeAll(async () => {
    cluster = shared.use(await openBaoForTest({ product, nodes: 1, tls: false }));
    postgresql = shared.use(await startPostgresql());
    release = shared.use(await temporaryDirectory()).path;
    await extractRelease(RELEASE, release);
    const node = await cluster.activeNode();
    await cluster.call(node, "POST", "sys/mounts/kv", { type: "kv" });
    await cluster.call(node, "POST", "sys/auth/userpass", { type: "userpass" });
    await cluster.call(node, "POST", "auth/userpass/users/ann", { password: "her-password" });
  });
  afterAll(async () => await shared.disposeAsync());

  async function install(stack: AsyncDisposableStack, kind: string) {
    const { path: directory } = stack.use(await temporaryDirectory());
    const channel = { id: "C0VAULT", name: "vault" };
    const slack = stack.use(
      await startSlackStandIn({
        users: USERS,
        channel,
        botToken: TOKENS.BOT,
        appToken: TOKENS.APP,
        clock: systemClock,
      }),
    );
    const [file, path, database] = [
      join(directory, "sealwatch.yaml"),
      join(directory, "runs.db"),
      await postgresql.createDatabase(),
    ];
    const postgres = {
      host: postgresql.host,
      port: postgresql.port,
      database,
      user: ROLE.user,
      password: { env: "POSTGRES" },
      tls: { mode: "disable" },
    };
    await mkdir(join(directory, "runbooks"));
    await writeFile(join(directory, "runbooks/wait.yaml"), stringify(RUNBOOK));
    const configure = async (name: string) => {
      const nodes = cluster.nodes.map((node) => ({
        name: node.name,
        address: node.address,
        ...(name === "prod" && { auditLog: { file: auditLogOf(node) } }),
      }));
      const config = {
        listen: "127.0.0.1:0",
        store: kind === "SQLite" ? { path } : { postgres },
        clusters: [{ name, nodes, token: { env: "VAULT" } }],
        auditLog: { callerLabels: true },
        alertmanager: { token: { env: "HOOK" } },
        runbooks: { directory: join(directory, "runbooks") },
        slack: { appToken: { env: "APP" }, botToken: { env: "BOT" }, channel: channel.id, apiUrl: slack.apiUrl },
        access: { people: ACCESS },
      };
      await writeFile(file, stringify(config));
    };
    const select = async (table: string) => {
      if (kind !== "SQLite") return await postgresql.execute(database, `SELECT * FROM sealwatch.${table}`);
      using sqlite = new DatabaseSync(path, { readOnly: true });
      return sqlite.prepare(`SELECT * FROM ${table}`).all();
    };
    const readFiles = async () => {
      const names = (await readdir(directory)).filter((name) => name.startsWith("runs.db"));
      return (await Promise.all(names.map((name) => readFile(join(directory, name), "latin1")))).join();
    };
    const env = { ...TOKENS, POSTGRES: ROLE.password, VAULT: await cluster.createToken(allow("*").policy) };
    const dump = async () => JSON.stringify(await Promise.all(TABLES.map(select)));
    const records = async () =>
      Object.fromEntries((await select("records")).map(({ key, value }) => [String(key), String(value)]));
    return { slack, file, env, configure, select, dump, records, readFiles };
  }

  describe.each(["SQLite", "PostgreSQL"])("with %s", (kind) => {
    const stack = new AsyncDisposableStack();
    let site: Awaited<ReturnType<typeof install>>;
    let before: { records: Record<string, string>; events: readonly Record<string, unknown>[] };

    const sealwatch = async (...args: string[]) => await call([...args, "-c", site.file], site.env);
    const scrape = async (address: string) => await (await fetch(`${address}/metrics`)).text();
    const askSlack = async () => {
      const replies = () => [...site.slack.messages(), ...site.slack.ephemerals(PEOPLE.alice)];
      const known = new Set(replies().map(({ ts }) => ts));
      await waitFor("the connection to Slack", async () => site.slack.connections() > 0 || undefined);
      await site.slack.as(PEOPLE.alice).slash("/vault", "changes prod");
      const isReply = (reply: { ts: string }) => !known.has(reply.ts) && JSON.stringify(reply).includes("TeamAlpha");
      return JSON.stringify(await waitFor("the changes", async () => replies().find(isReply)));
    };

    beforeAll(async () => {
      site = await install(stack, kind);
      await site.configure("prod");
      await using released = await serveProcess(site.file, site.env, { program: join(release, "src/main.ts") });
      await waitFor("the connection to Slack", async () => site.slack.connections() > 0 || undefined);
      await site.slack.as(PEOPLE.alice).slash("/vault", "runbook wait cluster=prod");
      await site.slack.waitForMessage((message) => JSON.stringify(message).includes("Wait for the upgrade"), 60_000);
      await paste(cluster);
      const caller = PASSWORDS[0].toLowerCase();
      await sendAlert({ address: released.address, token: TOKENS.HOOK }, "firing", {
        alertname: "CallerFails",
        vault_cluster: "prod",
        caller,
      });
      await waitFor(
        "the secrets in the summaries, the history and the metrics",
        async () => {
          expect(await scrape(released.address)).toContain(caller);
          const records = await site.records();
          expect(leaksIn(records["audit-events:prod"] ?? "")).toEqual(
            expect.arrayContaining([SHARES[0], ...PASSWORDS]),
          );
          expect(leaksIn(records["audit-log:prod"] ?? "")).toEqual(
            expect.arrayContaining([...SHARES.slice(1), PASSWORDS[1]]),
          );
          expect(leaksIn(records["history-events:prod"] ?? "")).toEqual(
            expect.arrayContaining([...SHARES, PASSWORDS[0]]),
          );
          return true;
        },
        PATIENT,
      );
      expect(leaksIn(await askSlack())).toContain(SHARES[0]);
      await released.kill("SIGTERM");
      before = { records: await site.records(), events: await site.select("events") };
    }, 240_000);
    afterAll(async () => await stack.disposeAsync());

    it("are hidden from a terminal before the server is upgraded", async () => {
      const { out } = await sealwatch("changes", "prod", "--json");

      expect(leaksIn(out)).toEqual([]);
      expect(out).toContain(ORDINARY);
    });

    it("leave the store, also for a cluster that is no longer configured", async () => {
      await site.configure("renamed");
      await using _current = await serveProcess(site.file, site.env);
      const after = await site.records();
      const sizes = (records: typeof after) => {
        const [log, history] = ["audit-log:prod", "history-events:prod"].map((key) => JSON.parse(records[key] ?? ""));
        return [log.changes.length, log.credentials.length, history.events.length, records["history:prod"]];
      };

      expect(leaksIn(await site.dump())).toEqual([]);
      expect(leaksIn(await site.readFiles())).toEqual([]);
      expect(sizes(after)).toEqual(sizes(before.records));
      expect(after["history-events:prod"]).toContain(ORDINARY);
      expect(after["audit-log:prod"]).toContain("auth/userpass/login/ann");
      expect(await site.select("events")).toEqual(expect.arrayContaining([...before.events]));
      expect(await sealwatch("run", "verify", String(before.events[0]?.["run_id"]))).toMatchObject({ code: 0 });
    });

    it("reach no surface when they are pasted again", async () => {
      await site.configure("prod");
      await using current = await serveProcess(site.file, site.env);
      const pastedAt = systemClock.now();
      await paste(cluster);
      const metrics = await waitFor(
        "the new records in the history",
        async () => {
          const page = await scrape(current.address);
          const { events } = JSON.parse((await site.records())["history-events:prod"] ?? "");
          return events.some(({ at }: { at: number }) => at > pastedAt) && page.includes("caller_failures{")
            ? page
            : undefined;
        },
        PATIENT,
      );
      const log = auditLogOf(await cluster.activeNode());
      const shown = {
        slack: await askSlack(),
        changes: (await sealwatch("changes", "prod", "--json")).out,
        search: (await call(["audit-log", "search", "--file", log, "--paths", "--json"], {})).out,
        store: await site.dump(),
      };
      const others = { metrics, status: (await sealwatch("status", "--json")).out, log: current.output() };

      expect(
        Object.entries({ ...shown, ...others }).flatMap(([where, text]) =>
          leaksIn(text).map((leak) => `${where}: ${leak}`),
        ),
      ).toEqual([]);
      expect(Object.entries(shown).flatMap(([where, text]) => (text.includes(ORDINARY) ? [] : [where]))).toEqual([]);
    }, 180_000);
  });
});
