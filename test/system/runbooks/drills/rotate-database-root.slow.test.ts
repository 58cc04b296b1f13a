import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { Client } from "pg";
import { actionPolicies } from "../../../../src/actions/policy.ts";
import { mintingFor, operatorSetups, policySources, policyText } from "../../../../src/cli/subcommands/policy.ts";
import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { renderPolicy } from "../../../../src/vocabulary/vault-policy.ts";
import { settingsOf } from "../../../support/program/settings.ts";
import { startPostgresql, type RunningPostgresql } from "../../../support/postgresql.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { giveUp } from "../../../support/slack-actions.ts";
import { answeredBy, approvedBy, runDrill, inSequence, type DrillResult, type StepHandler } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { openShell } from "./operator-shell.ts";
import { pathOf, textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(400_000);

const USER = "vault_orders";
const OLD_PASSWORD = "canary-first-password";
const COMMAND = { command: "runbook rotate-database-root prod connection=orders" };
const STORY = { cluster: "1 node, Shamir 2 of 3; PostgreSQL", begun: "/vault runbook" };

const PEOPLE_AGREE = {
  alone: answeredBy("alice", "yes"),
  way_in: answeredBy("alice", "yes"),
  before: approvedBy("alice"),
  rotate: approvedBy("bob", "carol"),
  after: approvedBy("alice"),
  snapshot: approvedBy("alice"),
};

describeOnBoth(["vault", "openbao", "openssl", "postgresql"], "rotate-database-root on a real cluster", (product) => {
  it("with minted tokens: the old password is refused afterwards, and earlier and new credentials work", async () => {
    await using site = await startSite(product);
    const earlier = await site.credentials();

    const carried = await runDrill(site.fixture, COMMAND, PEOPLE_AGREE);

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(await site.logIn({ username: USER, password: OLD_PASSWORD })).toBe("wrong password");
    expect([await site.logIn(earlier), await site.logIn(await site.credentials())]).toEqual(["accepted", "accepted"]);
    expect(await readdir(join(site.fixture.directory, "backups"), { recursive: true })).toContainEqual(
      expect.stringMatching(/database-root-[\d-]+\.snap$/u),
    );
    await endDrill(site.fixture, carried, {
      ...STORY,
      name: "rotate-database-root-known-password",
      fault: "people know the password of the connection's user",
      verified:
        "PostgreSQL refuses the old password, and accepts credentials from before and after; a snapshot is there",
    });
  });

  describe("wrong turns", () => {
    it("rotates nothing while the user is shared, the URL holds the password, or, with the URL fixed, the database is down", async () => {
      await using site = await startSite(product);
      const { fixture, admin, url, database } = site;

      await site.connect("reports", {});
      const shared = await runDrill(fixture, COMMAND, {});
      await admin("DELETE", "database/config/reports");
      const inUrl = `host=127.0.0.1 port=${database.port} dbname=postgres user=${USER} password=${OLD_PASSWORD}`;
      await site.connect("orders", { connection_url: inUrl });
      const literal = await runDrill(fixture, COMMAND, {});

      expect(endOf(shared)).toContain(`\`${USER}\` is shared with config/reports`);
      expect(await site.logIn({ username: USER, password: OLD_PASSWORD })).toBe("accepted");
      const story = { ...STORY, verified: "PostgreSQL still accepts the old password" };
      await endDrill(fixture, shared, {
        ...story,
        name: "rotate-database-root-shared-user",
        fault: "a second connection has the same user",
      });
      await endDrill(fixture, literal, {
        ...story,
        name: "rotate-database-root-password-in-url",
        fault: "the URL holds the password instead of a template",
      });

      const [fixCommand = ""] = commandsIn(endOf(literal));
      await site.type(fixCommand.replace("'URL'", `'${url}'`).replace("=USER", `=${USER}`), OLD_PASSWORD);
      await database.stop();
      const carried = await runDrill(site.fixture, COMMAND, PEOPLE_AGREE);

      expect(pathOf(carried.ended).at(-1)).toBe("no_login");
      expect(textOf(carried.ended, "before")).toContain("cannot log in to the database of orders");
      await site.database.start();
      expect(await site.logIn({ username: USER, password: OLD_PASSWORD })).toBe("accepted");
      await endDrill(site.fixture, carried, {
        ...STORY,
        name: "rotate-database-root-database-down",
        fault: "PostgreSQL is stopped",
        verified: "started again, PostgreSQL accepts the old password",
      });
    });

    it("leaves it to people if the database stops at the gate, and rotates when they try again", async () => {
      await using site = await startSite(product);
      const stops: StepHandler = async (moment) => {
        await site.database.stop();
        await PEOPLE_AGREE.rotate(moment);
      };
      const decided: StepHandler = async (moment) => {
        expect(moment.loaded.run).toMatchObject({ phase: { name: "unknown" } });
        await site.database.start();
        expect(await site.logIn({ username: USER, password: OLD_PASSWORD })).toBe("accepted");
        await giveUp(moment.fixture, moment.loaded, "bob", { what: "retry", reason: "the old password works" });
      };

      const rotate = inSequence(stops, decided, PEOPLE_AGREE.rotate);
      const carried = await runDrill(site.fixture, COMMAND, { ...PEOPLE_AGREE, rotate });

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(await site.logIn({ username: USER, password: OLD_PASSWORD })).toBe("wrong password");
      await endDrill(site.fixture, carried, {
        ...STORY,
        name: "rotate-database-root-outcome-unknown",
        fault: "PostgreSQL stops while the rotation's gate is open",
        verified: "PostgreSQL accepts the old password after the failed call, and refuses it after the second",
      });
    });

    it("says that Vault is locked out if the password is changed behind its back; the printed commands let it in", async () => {
      await using site = await startSite(product);
      const overwritten: StepHandler = async (moment) => {
        await site.database.execute("postgres", `ALTER ROLE ${USER} PASSWORD 'set-by-the-administrator'`);
        await PEOPLE_AGREE.after(moment);
      };

      const carried = await runDrill(site.fixture, COMMAND, { ...PEOPLE_AGREE, after: overwritten });

      expect(endOf(carried)).toContain("Vault was not seen to log in afterwards.");
      const [reset = "", write = ""] = commandsIn(endOf(carried));
      await site.type(write, "set-by-the-administrator");
      await site.type(reset, "");
      expect(await site.logIn(await site.credentials())).toBe("accepted");
      await endDrill(site.fixture, carried, {
        ...STORY,
        name: "rotate-database-root-locked-out",
        fault: "the password is changed in PostgreSQL right after the rotation",
        verified: "after the printed commands, Vault gives out credentials that work",
      });
    });
  });
});

/** What a run that stopped said last. */
function endOf({ ended: { run } }: DrillResult): string {
  if (run.status !== "finished" || run.result !== "stopped") throw new Error("the run has not stopped");
  return run.text;
}

function commandsIn(text: string): readonly string[] {
  return (text.split("```")[1] ?? "").trim().split("\n");
}

type Login = { readonly username: string; readonly password: string };

/** PostgreSQL, and a cluster with the connection `orders` and its role `app`. Each approved call gets a minted token. */
async function startSite(product: ServerProduct) {
  await using stack = new AsyncDisposableStack();
  const database = stack.use(await startPostgresql());
  const entry = ({ directory }: { readonly directory: string }) => ({
    operator: { auth: { method: "approle", roleId: "operator", secretId: { file: join(directory, "secret-id") } } },
    readDatabaseConnections: true,
  });
  const started = stack.use(await startDrill({ product, nodes: 1 }, { entry }));
  const fixture: DrillFixture = { ...started, secrets: () => [...started.secrets(), OLD_PASSWORD] };
  const admin = administratorOf(fixture);
  const url = `postgresql://{{username}}:{{password}}@127.0.0.1:${database.port}/postgres?sslmode=disable`;
  const usual = { plugin_name: "postgresql-database-plugin", allowed_roles: "app", connection_url: url };
  const connect = async (name: string, settings: object) =>
    await admin("POST", `database/config/${name}`, { ...usual, username: USER, password: OLD_PASSWORD, ...settings });

  await allowMinting(fixture);
  await database.execute("postgres", `CREATE ROLE ${USER} LOGIN CREATEROLE PASSWORD '${OLD_PASSWORD}'`);
  await admin("POST", "sys/mounts/database", { type: "database" });
  await connect("orders", {});
  const creation = `CREATE ROLE "{{name}}" LOGIN PASSWORD '{{password}}'`;
  await admin("POST", "database/roles/app", { db_name: "orders", creation_statements: creation });
  const type = await typistOf(fixture);
  // Polls once in advance. On a busy machine the first poll may time out, and the runbook would call the cluster
  // unhealthy.
  await fixture.scrape();
  const owned = stack.move();
  return {
    fixture,
    database,
    admin,
    url,
    connect,
    type,
    credentials: async () => (await admin("GET", "database/creds/app")) as Login,
    logIn: async (login: Login) => await logIn(database, login),
    [Symbol.asyncDispose]: async () => await owned.disposeAsync(),
  };
}

function administratorOf({ cluster }: DrillFixture) {
  return async (method: string, path: string, body?: unknown): Promise<unknown> => {
    const response = await cluster.call(await cluster.activeNode(), method, path, body);
    if (response.statusCode >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(response)}`);
    return (response.body as { readonly data?: unknown } | undefined)?.data;
  };
}

/** Gives the cluster exactly what `sealwatch policy` prints. */
async function allowMinting(fixture: DrillFixture): Promise<void> {
  const admin = administratorOf(fixture);
  const settings = await settingsOf(fixture.configFile, fixture.env);
  await admin("PUT", "sys/policies/acl/operator", { policy: policyText(settings, "operator") });
  for (const setup of operatorSetups(settings.config)) {
    const { policies, role } = mintingFor(setup, actionPolicies(policySources(settings)));
    for (const { name, rules } of policies)
      await admin("PUT", `sys/policies/acl/${name}`, { policy: renderPolicy(rules) });
    await admin("POST", role.path, role.settings);
  }
  const role = "auth/approle/role/operator";
  await admin("POST", "sys/auth/approle", { type: "approle" });
  await admin("POST", role, { token_policies: "operator", token_ttl: "5m", role_id: "operator" });
  const { secret_id: secretId } = (await admin("POST", `${role}/secret-id`, {})) as { readonly secret_id: string };
  await writeFile(join(fixture.directory, "secret-id"), secretId);
}

/** Runs a printed command with the root token, and with `password` in its FILE. */
async function typistOf(fixture: DrillFixture) {
  const shell = await openShell(fixture);
  const home = join(fixture.directory, "operator");
  await writeFile(join(home, ".vault-token"), fixture.cluster.rootToken);
  return async (line: string, password: string): Promise<void> => {
    await writeFile(join(home, "FILE"), password);
    expect({ line, code: (await shell(line)).code }).toEqual({ line, code: 0 });
  };
}

async function logIn(database: RunningPostgresql, { username, password }: Login): Promise<string> {
  const client = new Client({ ...database.administratorOf("postgres"), user: username, password });
  try {
    await client.connect();
    return "accepted";
  } catch (error) {
    if ((error as { readonly code?: string }).code !== "28P01") throw error;
    return "wrong password";
  } finally {
    await client.end();
  }
}
