/*
 * Publicly reported outages that follow a change. The cluster has three nodes, because each OpenBao node refuses its
 * own share of the requests.
 */
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { every } from "../../outages/application.ts";
import { startChangedClients } from "../../outages/changed-clients.ts";
import { startClients } from "../../outages/clients.ts";
import { write } from "../../outages/operator.ts";
import { runDrill, doneBy } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { openShell } from "./operator-shell.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(400_000);

/**
 * `shows` must match the text that the person reads, followed by the output of the command that searches the audit log.
 */
const OUTAGES = {
  signingKeyRotated: { request: "jwtLogin", problem: /"mount-failing".*"auth\/jwt\/"/u, shows: /× auth\/jwt\/login/u },
  roleLockedOut: {
    request: "deployLogin",
    problem: /"(?:clients-refused|mount-degraded)".*"auth\/ci\/"/u,
    shows: /has locked out 1 user[^]*\/unlock\//u,
  },
  policyOverwritten: {
    request: "readAsShop",
    problem: /"clients-refused".*"billing\/"/u,
    shows: /its policy denies the path[^]*token-shop[^]*× billing\/app/u,
  },
  quotaTooLow: {
    request: "readBilling",
    problem: /"clients-refused".*"billing\/"/u,
    shows: /read sys\/quotas\/rate-limit\/billing/u,
  },
  mountDisabled: {
    request: "readBilling",
    problem: /"clients-refused".*"billing\/"/u,
    shows: /Nothing is mounted at billing\//u,
  },
  keyVersionRetired: { request: "decrypt", problem: /"client-errors"/u, shows: /× transit\/decrypt\/cards/u },
  versioningEnabled: { request: "readSettings", problem: /"client-errors"/u, shows: /× settings\/app/u },
};

describeOnBoth(["vault", "openbao", "postgresql"], "clients-failing after a change", (product) => {
  const stack = new AsyncDisposableStack();
  let fixture, clients, withDatabase, leader, shell;

  const problems = async () => (await fixture.scrape()).match(/^sealwatch_problem\{.*/gmu) ?? [];
  const notice = async (problem) =>
    await waitFor(String(problem), async () => (await problems()).find((line) => problem.test(line)), {
      timeoutMs: 120_000,
      everyMs: 2000,
    });

  const logInAtEach = async () => await Promise.all(fixture.cluster.nodes.map(clients.requests.deployLogin));

  /** Gives the text of the step, its commands, and what those that search the audit log print. */
  async function readAndType({ phase: { text, commands } }) {
    const file = join(leader.directory, "audit-file-a.log");
    const searches = commands.filter((command) => command.includes("AUDIT_LOG"));
    const results = await Promise.all(searches.map(async (command) => await shell(command.replace("AUDIT_LOG", file))));
    return [text, ...commands, ...results.map(({ printed }) => printed)].join("\n");
  }

  async function drill(fault, cure, mount?: string) {
    let read = "";
    const fix = async ({ loaded: { run } }) => {
      read = await readAndType(run);
      await cure();
    };
    const fixAtStandbys = async (moment) => {
      await fix(moment);
      expect(read).toContain("Standbys may refuse it");
      expect((await logInAtEach()).toSorted((left, right) => left - right)).toEqual([200, 403, 403]);
      await write(fixture.cluster, "sys/auth/ci/tune", { user_lockout_config: { lockout_disable: true } });
      await waitFor(
        "a login at each node",
        async () => (await logInAtEach()).every((code) => code === 200) || undefined,
      );
      await doneBy("alice")(moment);
    };
    const script = product === "openbao" && fault === "roleLockedOut" ? { fix_unwatched: fixAtStandbys } : { fix };
    const command = `runbook clients-failing prod${mount === undefined ? "" : ` mount=${mount}`}`;
    const carried = await runDrill(fixture, { command }, script);
    expect({ result: carried.ended.run.result, read }).toEqual({ result: "resolved", read });
    const story = { cluster: "3 nodes", begun: "/vault runbook", verified: "the client's request succeeds" };
    await endDrill(fixture, carried, { ...story, name: `clients-failing-${fault}`, fault });
    return read;
  }

  /** A failure is confirmed after 45 s, so faults at different mounts begin together. Gives their cures. */
  async function cause(...faults) {
    const cures = [];
    for (const fault of faults) cures.push(await clients.faults[fault]());
    await Promise.all(faults.map(async (fault) => await notice(OUTAGES[fault].problem)));
    return cures;
  }

  async function expectLedTo(fault, read) {
    expect(read).toMatch(OUTAGES[fault].shows);
    expect(await clients.requests[OUTAGES[fault].request](leader)).toBe(200);
  }

  beforeAll(async () => {
    const options = { runbooks: ["first-look", "clients-failing"], readInterval: "5s" };
    fixture = stack.use(await startDrill({ product, nodes: 3, tls: false }, options));
    const { cluster } = fixture;
    leader = await cluster.activeNode();
    withDatabase = stack.use(await startClients(cluster));
    clients = stack.use(await startChangedClients(cluster));
    shell = await openShell(fixture);
    const { read, credentials } = withDatabase.requests;
    for (const [name, request] of Object.entries({ read, credentials, ...clients.requests })) {
      const pauseMs = /Login|credentials/u.test(name) ? 1000 : 400;
      stack.use(every(pauseMs, async (turn) => await request(cluster.nodes[turn % 3])));
    }
    stack.use(every(5000, fixture.scrape));
    const hasBaseline = async () =>
      /^sealwatch_mount_successes_total\S+jwt\S+ [4-9]\d/mu.exec(await fixture.scrape())?.[0];
    await waitFor("the usual rates", hasBaseline, { timeoutMs: 120_000, everyMs: 2000 });
  }, 240_000);
  afterAll(async () => await stack.disposeAsync());

  it("notices a rotated signing key, a locked role and an overwritten policy in two minutes, and leads to each", async () => {
    const [publish, unlock] = await cause("signingKeyRotated", "roleLockedOut");
    await expectLedTo("signingKeyRotated", await drill("signingKeyRotated", publish, "auth/jwt"));
    await expectLedTo("roleLockedOut", await drill("roleLockedOut", unlock, "auth/ci"));

    // Refusals at two mounts at once are one problem, which names neither in its labels.
    const [restore] = await cause("policyOverwritten");
    await expectLedTo("policyOverwritten", await drill("policyOverwritten", restore));
  });

  it("notices paths that are gone or refuse their input in two minutes, and names them", async () => {
    const [mountAgain] = await cause("mountDisabled");
    await expectLedTo("mountDisabled", await drill("mountDisabled", mountAgain));

    // OpenBao does not count status codes.
    if (product === "openbao") return;
    const cures = await cause("keyVersionRetired", "versioningEnabled");
    const read = await drill("clientErrors", async () => await Promise.all(cures.map(async (cure) => await cure())));
    await expectLedTo("keyVersionRetired", read);
    await expectLedTo("versioningEnabled", read);
  });

  it("leads to a quota that is too low, and does not take a mount that is half disabled for a missing plugin", async () => {
    const { cluster } = fixture;
    const restorePassword = await withDatabase.faults.databasePasswordChanged();
    await cluster.call(leader, "DELETE", "sys/mounts/database");
    const [[removeQuota]] = await Promise.all([
      cause("quotaTooLow"),
      notice(/"mount-(?:failing|unavailable)".*"database\/"/u),
    ]);
    await expectLedTo("quotaTooLow", await drill("quotaTooLow", removeQuota, "billing"));
    // The problem's advice sends people to this line.
    expect(await leader.log()).toMatch(/unmount failed.*failed to revoke/u);

    const read = await drill("halfDisabled", async () => {
      await restorePassword();
      // Revoking hundreds of leases takes longer than one call may.
      const disable = async () =>
        (await cluster.call(leader, "DELETE", "sys/mounts/database")).statusCode === 204 || undefined;
      await waitFor("the mount disabled", disable, { timeoutMs: 120_000 });
      await withDatabase.mountDatabase();
    });

    expect(read).toMatch(/being disabled or moved[^]*Do not repeat the disable/u);
    expect(await withDatabase.requests.credentials(leader)).toBe(200);
  });
});
