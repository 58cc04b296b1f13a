import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { terminalUser } from "../../../src/app/system.ts";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { describeOnBoth } from "../../support/real.ts";
import { waitUntilSettled } from "../../support/settled.ts";
import { openShell } from "./admin-shell.ts";
import { applyAdditions } from "./apply-additions.ts";
import { runLine, startLine } from "./quick-start-shell.ts";

jest.setTimeout(600_000);

const SLOWLY = { timeoutMs: 120_000, everyMs: 500 };
const NOBODY = 65_534;

/** The test sends each of these requests to the active node, with the token of sealwatch's login. */
const CHANGES = [
  "PUT sys/step-down",
  "PUT sys/seal",
  "PUT sys/rotate",
  "PUT sys/storage/raft/remove-peer",
  "GET sys/storage/raft/snapshot",
  "DELETE sys/audit/sealwatch",
  "PUT sys/quotas/rate-limit/all",
  "PUT sys/leases/renew",
  "PUT sys/leases/revoke",
  "PUT sys/leases/revoke-prefix/auth",
  "PUT sys/policies/acl/sealwatch",
  "PUT auth/token/create",
  "PUT auth/token/revoke-accessor",
  "PUT cubbyhole/note",
];

describeOnBoth(["vault", "openbao", "openssl", "prometheus", "alertmanager"], "the first day", (product) => {
  const program = product === "vault" ? "vault" : "bao";

  it("gives metrics, callers, alerts and runbooks after one restart, with no right to change anything", async () => {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await openBaoForTest({ nodes: 3, product, bare: true, audit: [] }));
    const you = await openShell(stack, cluster);
    const [own, prometheus, alertmanager] = (await findFreePorts(3, portsOfWorker())).map(
      (port) => `127.0.0.1:${port}`,
    );
    const init = `sealwatch init --watch-only --name prod --approver ${terminalUser()},bob --listen ${own} --prometheus http://${prometheus} --alertmanager http://${alertmanager}`;

    const printed = await runLine(init, you);
    expect(printed).toContain(await readFile(join(you.cwd, "server-additions.hcl"), "utf8"));
    await runLine("sh vault-setup.sh", you);
    await applyAdditions(printed, cluster, you);
    await runLine(`${init} --out again`, you);
    expect(await readdir(join(you.cwd, "again"))).not.toContain("server-additions.hcl");

    const login = `${program} write -field=token auth/sealwatch/login role_id=sealwatch secret_id=@secrets/sealwatch.secret-id`;
    const token = (await runLine(login, { ...you, env: { ...you.env, HOME: you.cwd } })).trim();
    const active = await cluster.activeNode();
    for (const change of CHANGES) {
      const [method, path] = change.split(" ");
      const { statusCode } = await cluster.call(active, method, path, method === "PUT" ? {} : undefined, token);
      expect([change, statusCode]).toEqual([change, 403]);
    }
    expect((await cluster.call(active, "PUT", "auth/token/renew-self", {}, token)).body).toMatchObject({
      auth: { policies: ["sealwatch"] },
    });

    for (const [line, address] of [
      ["sealwatch serve", own],
      [`prometheus --config.file=prometheus/prometheus.yml --web.listen-address=${prometheus}`, prometheus],
      [
        `alertmanager --config.file=alertmanager/alertmanager.yml --storage.path=alerts --web.listen-address=${alertmanager} --cluster.listen-address=`,
        alertmanager,
      ],
    ]) {
      stack.use(startLine(line, you));
      await waitFor(line, async () => (await fetch(`http://${address}/-/ready`)).ok || undefined, SLOWLY);
    }
    const waitForSeries = async (promql: string) =>
      await waitFor(
        promql,
        async () => {
          const response = await fetch(`http://${prometheus}/api/v1/query?query=${encodeURIComponent(promql)}`);
          return (await response.json()).data.result[0];
        },
        SLOWLY,
      );
    await runLine(`${program} secrets enable -path=first-day kv`, you);
    await waitForSeries('vault_core_handle_request_count{vault_cluster="prod"} > 0');
    await waitForSeries('ALERTS{alertname="VaultRootTokenUsed",alertstate="firing"}');
    expect(await runLine("sealwatch changes prod", you)).toMatch(/`root` wrote .*first-day/u);
    const doctor = await runLine("sealwatch doctor --test-alert || true", you);
    expect(doctor).toContain("it went through Alertmanager to sealwatch");
    expect(doctor).toContain("the last record from its file");
    expect(doctor).not.toMatch(
      /(?:WARNING|PROBLEM) +(?:telemetry|metrics-access|logs|audit-log|token|permissions|operator)\b/u,
    );
    expect(
      (await runLine("sealwatch status --login || true", you)).match(/^ {2}\S+ +(?:active|standby) /gmu),
    ).toHaveLength(3);
    for (const runbook of ["first-look", "diagnose"]) {
      const said = await runLine(`sealwatch run ${runbook} || true`, you);
      expect(said).toMatch(/^(?:RESOLVED|STOPPED)\b/mu);
      expect(said).not.toMatch(/denied/u);
    }

    const byHand = async (line: string, command: RegExp): Promise<string> => {
      const run = stack.use(startLine(line, you));
      const said = async (pattern: RegExp) =>
        await waitFor(String(pattern), async () => pattern.exec(run.said())?.[0], SLOWLY).catch(() =>
          Promise.reject(new Error(run.said())),
        );
      const runId = await said(/(?<=sealwatch approve )run-\w+/u);
      expect(run.said()).not.toMatch(command);
      await runLine(`sealwatch approve ${runId} --server http://${own} --id-token-file secrets/bob.token`, you);
      await runLine(await said(command), you);
      await said(/\(made by hand\)/u);
      await run.ended;
      return run.said();
    };
    // This runbook's call has `onFailure: continue`, but the run must still wait for the person to make it.
    await byHand("sealwatch run rotate-keyring", new RegExp(`${program} operator rotate .*`, "u"));
    expect((await cluster.call(active, "GET", "sys/key-status")).body).toMatchObject({ data: { term: 2 } });
    await waitUntilSettled(cluster);
    const moved = await byHand(
      `sealwatch run move-leader node=${active.name}`,
      new RegExp(`${program} operator step-down .*`, "u"),
    );
    expect(moved).toContain("RESOLVED");
    expect((await cluster.activeNode()).name).not.toBe(active.name);
  });

  it("lets only a shipper's group read the audit log, where the cluster's own is private", async () => {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await openBaoForTest({ nodes: 1, product }));
    const root = await openShell(stack, cluster);
    const logs = join(root.env.HOME, "log");
    const printed = await runLine("sealwatch init --name prod --approver alice --log-shipper vector", root);
    const [shipper] = await readdir(join(root.cwd, "logs"));
    const file = /\/var\/log\/\S+\.log/u.exec(await readFile(join(root.cwd, "logs", shipper), "utf8"))?.[0];

    // This host has no group vector, and its /var/log is not the test's.
    await applyAdditions(printed.replaceAll("/var/log", logs).replace("-g vector", `-g ${NOBODY}`), cluster, root);

    expect(printed).not.toContain("telemetry");
    await runLine(`${program} secrets list`, root);
    const read = `cat ${file?.replace("/var/log", logs)}`;
    expect(await runLine(read, { ...root, uid: NOBODY })).toContain("sys/mounts");
    await expect(runLine(read, { ...root, uid: NOBODY - 1 })).rejects.toThrow("Permission denied");
  });
});
