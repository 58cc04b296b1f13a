import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { runLine } from "../../acceptance/quick-start-shell.ts";
import { startPostgresql } from "../../../support/postgresql.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { answeredBy, approvedBy, runDrill, doneBy, inSequence, skippedBy } from "./run-drill.ts";
import type { StepContext, StepHandler, Script } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { reconfigureFromInit } from "./from-init.ts";
import { ADMIN_ADDRESSES, startIsolatedHosts, type Shell } from "./isolated-hosts.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { commandsIn, EMERGENCY_COMMANDS, fillIn, isRenderingOf } from "./printed-commands.ts";
import { closedByHand, sealedByTwo } from "./sealed-by-two.ts";

jest.setTimeout(500_000);

/** They need Kubernetes (see the file beside this one), a cloud account, Vault Enterprise or a service manager. */
const RUN_ELSEWHERE_OR_NEVER = /^(?:kubectl|aws|gcloud|az) |sys\/replication|^\$\{\w+Command/u;
const ONLY_ON_OTHER_PRODUCT = { vault: /^bao |BAO_TOKEN|-namespace=/u, openbao: /VAULT_TOKEN/u };
const byTwo = approvedBy("bob", "carol");

describeOnBoth(
  ["vault", "openbao", "openssl", "ip", "nft", "curl", "postgresql"],
  "the emergency runbooks' commands",
  (product) => {
    it("work as printed, with the configuration from init", async () => {
      await using fixture = await startDrill(
        { product, nodes: 3 },
        { runbooks: ["emergency-seal", "reopen-after-seal"] },
      );
      await using admin = await startAdmin(fixture);

      await revokeTokens(admin);
      await restrictLogins(admin);
      await disableMethod(admin, "");
      if (product === "openbao") await disableMethod(admin, "team/");
      await sealAndReopen(admin);
      await runConditionalCommands(admin);

      const due = EMERGENCY_COMMANDS.filter(
        (each) => !RUN_ELSEWHERE_OR_NEVER.test(each) && !ONLY_ON_OTHER_PRODUCT[product].test(each),
      );
      expect(due.length).toBeGreaterThan(20);
      expect(due.filter((template) => !admin.history.some((line) => isRenderingOf(template, line)))).toEqual([]);
    });
  },
);

type Admin = Awaited<ReturnType<typeof startAdmin>>;

async function startAdmin(fixture: DrillFixture) {
  const { cluster } = fixture;
  const account = await reconfigureFromInit(fixture);
  const ports = cluster.nodes.map(({ address }) => new URL(address).port);
  const hosts = await startIsolatedHosts(ports, account);
  const history: string[] = [];
  const api = async (method: "GET" | "POST" | "DELETE", path: string, body?: object, token?: string) =>
    await cluster.call(await cluster.activeNode(), method, path, body, token);
  const local: Shell = async (line) => await runLine(line, account);
  return {
    fixture,
    hosts,
    ports,
    history,
    api,
    run: async (line = "false", values: Readonly<Record<string, string>> = {}, shell = local) => {
      history.push(line);
      return await shell(fillIn(line, values));
    },
    /** Leaks a token, and uses the second audit device's log, so that the first device's salt does not match. */
    leakToken: async () => {
      const { client_token: token, accessor } = (await api("POST", "auth/token/create", { policies: ["default"] })).body
        .auth;
      const works = async () => (await api("GET", "auth/token/lookup-self", undefined, token)).statusCode === 200;
      expect(await works()).toBe(true);
      const { hash } = (await api("POST", "sys/audit-hash/file-b", { input: accessor })).body.data;
      const log = join((await cluster.activeNode()).directory, "audit-file-b.log");
      return { token, works, values: { AUDIT_LOG: log, HASH_IN_THE_LOG: hash, ACCESSOR: accessor, DEVICE: "file-b" } };
    },
    [Symbol.asyncDispose]: hosts[Symbol.asyncDispose],
  };
}

function shown({ run }: StepContext["loaded"], part: string): string | undefined {
  return commandsIn(run).find((line) => line.includes(part) && !line.includes("${"));
}

async function contain({ fixture }: Admin, measure: string, script: Script, result = "resolved") {
  const { ended } = await runDrill(
    fixture,
    { command: "runbook emergency-seal prod reason=leak" },
    { measure: answeredBy("alice", measure), enough: answeredBy("alice", "it is over"), ...script },
  );
  expect(ended.run).toMatchObject({ result });
  return ended;
}

function thenDone(work: (commands: readonly string[]) => Promise<void>): StepHandler {
  return async (moment) => {
    await work(commandsOf(moment));
    await doneBy("alice")(moment);
  };
}

function listed({ run }: Admin, values: Readonly<Record<string, string>>): StepHandler {
  return async (moment) => {
    const line = shown(moment.loaded, "--list");
    await run(line, values);
    await answeredBy("alice", line?.split(" ").at(-1) ?? "")(moment);
  };
}

async function revokeTokens(admin: Admin): Promise<void> {
  const { run, leakToken } = admin;
  const leaks = [await leakToken(), await leakToken(), await leakToken()] as const;
  const working = async () => await Promise.all(leaks.map(async ({ works }) => await works()));
  await contain(admin, "one token", { which_list: listed(admin, leaks[0].values), revoke_tokens: byTwo });
  expect(await working()).toEqual([false, true, true]);
  await contain(admin, "one token", {
    which_list: answeredBy("alice", "none"),
    by_hand: thenDone(async ([enter, byAccessor, bySelf]) => {
      await run(byAccessor, leaks[1].values);
      await run(`{ ${enter}; ${bySelf}; } <<< ${leaks[2].token}`);
    }),
  });
  expect(await working()).toEqual([false, false, false]);
}

async function restrictLogins(admin: Admin): Promise<void> {
  const { api, run } = admin;
  await api("POST", "sys/auth/approle", { type: "approle" });
  await api("POST", "auth/approle/role/shop", {
    role_id: "shop",
    bind_secret_id: false,
    token_bound_cidrs: "127.0.0.1/32",
  });
  const logins = async (): Promise<number> => {
    let accepted = 0;
    for (let count = 0; count < 20; count++)
      accepted += Number((await api("POST", "auth/approle/login", { role_id: "shop" }, "")).statusCode === 200);
    return accepted;
  };
  const script = { method: answeredBy("alice", "approle"), how: answeredBy("alice", "block") };
  for (const scope of [{ role: "shop" }, { path: "auth/approle/login" }, {}]) {
    await api("POST", "sys/quotas/rate-limit/usual", { path: "auth/approle/", rate: 100, ...scope });
    const refused = await contain(
      admin,
      "one auth method",
      { ...script, block: skippedBy("alice", "refused") },
      "stopped",
    );
    expect(refused.run.gates).toEqual([]);
    // Proves that the refusal is right. The same quota, set by hand, limits nothing.
    await api("POST", "sys/quotas/rate-limit/manual", { path: "auth/approle/", rate: 1, interval: 180 });
    expect(await logins()).toBe(20);
    for (const name of ["usual", "manual"]) await api("DELETE", `sys/quotas/rate-limit/${name}`);
  }
  const ended = await contain(admin, "one auth method", { ...script, block: approvedBy("bob") });
  expect(await logins()).toBe(1);
  await run(shown(ended, "sys/quotas"));
  expect(await logins()).toBe(20);
}

async function disableMethod(admin: Admin, namespace: string): Promise<void> {
  const { api, run } = admin;
  if (namespace !== "") await api("POST", `sys/namespaces/${namespace.slice(0, -1)}`, {});
  await api("POST", `${namespace}sys/auth/staff`, { type: "userpass" });
  await api("POST", `${namespace}auth/staff/users/contractor`, { password: "example" });
  await contain(admin, "one auth method", {
    method: answeredBy("alice", `${namespace}staff`),
    how: answeredBy("alice", "disable"),
    disable: async (moment) => {
      const [methods, users, disable] = commandsOf(moment);
      expect(await run(methods)).toContain("staff/");
      expect(await run(users)).toContain("contractor");
      await run(disable);
    },
  });
  expect((await api("GET", `${namespace}sys/auth`)).body.data["staff/"]).toBeUndefined();
}

async function sealAndReopen(admin: Admin): Promise<void> {
  const { fixture, run, hosts, leakToken } = admin;
  const [stolen, other] = [await leakToken(), await leakToken()];
  const atGate: StepHandler = async (moment) => {
    expect(await run(shown(moment.loaded, "audit list"))).toContain("file-b/");
    expect(await run(`{ ${shown(moment.loaded, "audit-hash")}; } <<< ACCESSOR`, stolen.values)).toContain(
      stolen.values.HASH_IN_THE_LOG,
    );
    await run(shown(moment.loaded, "--list"), stolen.values);
    await byTwo(moment);
  };
  await contain(admin, "seal everything", {
    seal_all: inSequence(atGate, sealedByTwo),
    stop_open: closedByHand,
    silent: doneBy("alice"),
    "rounds.guard": skippedBy("alice", "we know enough"),
  });

  const unseal = await sharesEntered(admin);
  let test = "";
  const { ended } = await runDrill(
    fixture,
    { command: "runbook reopen-after-seal prod" },
    {
      findings: thenDone(async ([search]) => expect(await run(search, stolen.values)).toContain("lookup-self")),
      storage: answeredBy("alice", "no"),
      cut_off: thenDone(async (commands) => {
        test = commands[2] ?? "";
        await raiseFirewall(admin, commands);
      }),
      "first.shares": unseal,
      "first.start": unseal,
      "rest.open": unseal,
      which_list: listed(admin, stolen.values),
      prefix: answeredBy("alice", "none"),
      revoke_list: byTwo,
      by_hand: thenDone(async (commands) => {
        for (const line of commands) await run(line, other.values, hosts.admin);
      }),
      credentials: thenDone(async ([rotate, rekey, irrevocable]) => {
        await rotateDatabaseRoot(admin, rotate);
        expect(await run(rekey)).toMatch(/Started +true/u);
        expect(await run(irrevocable)).toMatch(/lease_count +0/u);
      }),
      let_in: thenDone(async ([supervisors, firewall]) => {
        await run(template(admin, "Restart=no"), {}, hosts.node);
        expect(await hosts.node(`cat /run/systemd/system/${fixture.cluster.product}.service.d/*`)).toBe(
          "[Service]\nRestart=no\n",
        );
        await run(supervisors, {}, hosts.node);
        expect(await hosts.node("find /run -name '*.conf'")).toBe("");
        await run(firewall, {}, hosts.node);
      }),
    },
  );
  expect(ended.run).toMatchObject({ result: "resolved" });
  expect([await stolen.works(), await other.works()]).toEqual([false, false]);
  expect((await hosts.client(test)).match(/^OPEN/gmu)).toHaveLength(3);
  expect(await hosts.node("nft list tables")).toBe("table inet filter\n");
}

async function rotateDatabaseRoot({ api, run }: Admin, line: string | undefined): Promise<void> {
  await using database = await startPostgresql();
  await database.execute("postgres", "CREATE ROLE orders LOGIN PASSWORD 'stolen'");
  await api("POST", "sys/mounts/database", { type: "database" });
  const connect = async (name: string) =>
    await api("POST", `database/config/${name}`, {
      plugin_name: "postgresql-database-plugin",
      connection_url: `postgresql://{{username}}:{{password}}@127.0.0.1:${database.port}/postgres?sslmode=disable`,
      username: "orders",
      password: "stolen",
    });
  await connect("orders");
  await run(line, { NAME: "orders" });
  expect(JSON.stringify(await connect("again"))).toContain("password authentication failed");
}

async function raiseFirewall({ run, hosts, ports }: Admin, [block, allow, test]: readonly string[]): Promise<void> {
  const { node, client, admin } = hosts;
  const verdicts = async (shell: Shell) => (await run(test, {}, shell)).match(/^\w+/gmu);
  const overIpv6 = async (shell: Shell, link: number) =>
    await shell(
      `curl -gks -m 3 -o /dev/null -w '%{http_code}' https://[2001:db8:${link}::1]:${ports[0]}/v1/sys/seal-status || true`,
    );
  expect([await verdicts(client), await overIpv6(client, 2)]).toEqual([["OPEN", "OPEN", "OPEN"], "200"]);
  // Runs the command first without a firewall, and then beside a firewall that accepts the ports.
  await run(block, {}, node);
  await node(
    `nft 'add table inet filter; add chain inet filter input { type filter hook input priority 0; }; add rule inet filter input tcp dport { ${ports.join()} } accept'`,
  );
  await run(block, {}, node);
  await run(allow, { SEALWATCH_HOST: "localhost", ADMIN_HOSTS: ADMIN_ADDRESSES }, node);
  expect([await verdicts(client), await overIpv6(client, 2)]).toEqual([["blocked", "blocked", "blocked"], "000"]);
  expect([await verdicts(admin), await overIpv6(admin, 1)]).toEqual([["OPEN", "OPEN", "OPEN"], "200"]);
}

/** One node is stopped first, so that the run also shows its commands for an unreachable node. */
async function sharesEntered({ fixture, run, history }: Admin): Promise<StepHandler> {
  const { nodes, unsealKeys, product } = fixture.cluster;
  const terminal = await openShell(fixture);
  await nodes.at(-1)?.kill();
  return async (moment) => {
    const [unseal = "", restart] = commandsOf(moment).toReversed();
    if (restart !== undefined) {
      expect(await run(restart)).toBe(`restart ${product}\n`);
      await nodes.find(({ address }) => unseal.endsWith(address))?.start();
    }
    history.push(unseal);
    for (const share of unsealKeys.slice(0, 2)) expect((await terminal(unseal, share)).code).toBe(0);
  };
}

/** A command that this cluster's runs do not show, from the runbook's text. */
function template({ fixture: { cluster } }: Admin, part: string): string | undefined {
  return EMERGENCY_COMMANDS.find((each) => each.includes(part))
    ?.replace(/\$\{service\}/u, cluster.product)
    .replace(/\$\{program\}/u, cluster.product === "vault" ? "vault" : "bao");
}

async function runConditionalCommands(admin: Admin): Promise<void> {
  const { cluster } = admin.fixture;
  const node = await cluster.activeNode();
  expect(await admin.run(`VAULT_ADDR=${node.address} ${template(admin, "} status")}`)).toMatch(/Sealed +false/u);
  if (cluster.product === "vault") return;
  await admin.run(template(admin, "bao operator seal"), { NODE_URL: node.address });
  expect((await cluster.call(node, "GET", "sys/seal-status")).body).toMatchObject({ sealed: true });
}
