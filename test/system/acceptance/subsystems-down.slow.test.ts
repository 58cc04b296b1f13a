import { execFileSync } from "node:child_process";
import { mkdir, readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { systemClock } from "../../../src/app/system.ts";
import { startSlackStandIn, type SlackStandIn } from "../../support/slack/stand-in.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { ROLE, startPostgresql } from "../../support/postgresql.ts";
import { describeWith } from "../../support/real.ts";
import { sendAlert } from "../../support/send-alert.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";
import { startTunnelProxy } from "../../support/tunnel-proxy.ts";
import { serveProcess, type ServedProcess } from "../../support/program/serve-process.ts";

/*
 * Runs `sealwatch serve` as a process, and really breaks one subsystem after the other. The metrics must continue, the
 * subsystem's state must say why it failed, and nothing may be lost. The subsystem must recover by itself once the
 * cause is gone.
 */

const WEBHOOK = "a-webhook-token-of-tests";
const alertOf = (alertname: string) => ({ alertname, vault_cluster: "prod" });

let directory: TemporaryDirectory;
beforeAll(async () => void (directory = await temporaryDirectory()));
afterAll(async () => await directory[Symbol.asyncDispose]());

async function start(parts: object, env: Record<string, string> = {}): Promise<ServedProcess> {
  const file = join(directory.path, "sealwatch.yaml");
  const config = {
    listen: "127.0.0.1:0",
    clusters: [{ name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }] }],
    alertmanager: { token: { env: "WEBHOOK" } },
    access: { people: [{ name: "erin", role: "responder", cli: "erin" }] },
    ...parts,
  };
  await writeFile(file, stringify(config));
  return await serveProcess(file, { WEBHOOK, ...env }, { whole: false });
}

async function read({ address }: ServedProcess, path: string): Promise<{ status: number; text: string }> {
  const response = await fetch(`${address}${path}`);
  return { status: response.status, text: await response.text() };
}

/**
 * Waits until a subsystem is in a state, and returns its line of `/-/ready`. Also checks the metrics, which never
 * depend on it.
 */
async function waitForSubsystem(served: ServedProcess, part: string, state: string): Promise<string> {
  const line = await waitFor(
    `${part} to be ${state}`,
    async () =>
      (await read(served, "/-/ready")).text.split("\n").find((each) => each.startsWith(`${part}: ${state} since `)),
    { timeoutMs: 60_000, everyMs: 100 },
  );
  const { text } = await read(served, "/metrics");
  expect(text).toContain(`sealwatch_part_state{part="${part}",state="${state}"} 1\n`);
  expect(text).toContain('sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"} 0\n');
  return line;
}

const isRoot = process.platform === "linux" && process.getuid?.() === 0;

// Only root can mount a disk that is small or read-only.
(isRoot ? describe : describe.skip)("the disk of the store", () => {
  it("may be read-only at the start and full later", async () => {
    const disk = join(directory.path, "disk");
    await mkdir(disk);
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=2m,ro", "tmpfs", disk]);
    try {
      const served = await start({ store: { path: join(disk, "sealwatch.db") } });
      const why = await waitForSubsystem(served, "store", "failed");
      expect(why).toContain(`cannot open the store in ${disk}/sealwatch.db: `);
      await waitForSubsystem(served, "runs", "waiting");
      // Alertmanager keeps what it cannot deliver.
      await expect(sendAlert({ ...served, token: WEBHOOK }, "firing", alertOf("Early"))).rejects.toThrow(
        /^the webhook answered 503: .*cannot open the store.*Alertmanager will try again/u,
      );
      const overview = await read(served, "/");
      expect(overview.text).toContain("sealwatch itself");
      expect(overview.text).toContain("vault-0");
      expect(await read(served, "/runs/run-1")).toMatchObject({
        status: 503,
        text: expect.stringContaining("the store has not worked since"),
      });

      execFileSync("mount", ["-o", "remount,rw", disk]);
      await waitForSubsystem(served, "store", "ready");
      await waitForSubsystem(served, "runs", "ready");
      await sendAlert({ ...served, token: WEBHOOK }, "firing", alertOf("Early"));

      // Fills the disk, so that the write-ahead log cannot grow.
      execFileSync("sh", ["-c", `dd if=/dev/zero of=${disk}/filler bs=4k 2>/dev/null || true`]);
      expect(await waitForSubsystem(served, "store", "failed")).toContain("the disk is full");
      await rm(join(disk, "filler"));
      await waitForSubsystem(served, "store", "ready");
      await sendAlert({ ...served, token: WEBHOOK }, "resolved", alertOf("Early"));
      await served.kill("SIGTERM");
    } finally {
      execFileSync("umount", ["-l", disk]);
    }
  });
});

describe("failures that need a manual fix", () => {
  let slack: SlackStandIn;
  beforeAll(async () => {
    slack = await startSlackStandIn({
      users: [{ id: "U0ALICE", name: "alice" }],
      channel: { id: "C0VAULT", name: "vault" },
      botToken: "xoxb-right",
      appToken: "xapp-right",
      signingSecret: "the-renewed-secret",
      clock: systemClock,
    });
  });
  afterAll(async () => await slack[Symbol.asyncDispose]());

  it("is a damaged store, which stays as it is, and a wrong token of Slack; neither takes a restart", async () => {
    const [store, token] = [join(directory.path, "damaged.db"), join(directory.path, "token")];
    const damaged = Buffer.alloc(8192, "not a database ");
    await writeFile(store, damaged);
    await writeFile(token, "xoxb-wrong");
    await writeFile(`${token}.app`, "xapp-right");
    const served = await start({
      store: { path: store },
      slack: {
        appToken: { file: `${token}.app` },
        botToken: { file: token },
        channel: "C0VAULT",
        apiUrl: slack.apiUrl,
      },
    });
    expect(await waitForSubsystem(served, "slack", "failed")).toContain("Slack refuses the bot token (invalid_auth)");
    expect(await waitForSubsystem(served, "store", "failed")).toContain("it is not an SQLite database");
    expect((await readFile(store)).equals(damaged)).toBe(true);

    await writeFile(token, "xoxb-right");
    await waitForSubsystem(served, "slack", "ready");
    await rm(store);
    await waitForSubsystem(served, "store", "ready");
    // After the store has recovered, alerts must reach Slack again.
    await sendAlert({ ...served, token: WEBHOOK }, "firing", alertOf("VaultNodeSealed"));
    await waitFor("a card", async () => (slack.messages().length > 0 ? true : undefined));
    await served.kill("SIGTERM");
  });

  it("is not a signing secret of Slack that was renewed in its file", async () => {
    const file = join(directory.path, "signing-secret");
    await writeFile(file, "the-old-secret");
    await using served = await start(
      {
        store: { path: join(directory.path, "signed.db") },
        externalUrl: "https://sealwatch.example.org",
        slack: {
          mode: "http",
          signingSecret: { file },
          botToken: { env: "BOT" },
          channel: "C0VAULT",
          apiUrl: slack.apiUrl,
        },
      },
      { BOT: "xoxb-right" },
    );
    await waitForSubsystem(served, "slack", "ready");
    const body = JSON.stringify({ type: "url_verification", challenge: "hello" });
    const headers = { ...slack.sign(body), "content-type": "application/json" };
    const isTaken = async () => (await fetch(`${served.address}/slack/events`, { method: "POST", headers, body })).ok;
    expect(await isTaken()).toBe(false);

    await writeFile(file, "the-renewed-secret");
    await waitFor("the renewed secret", async () => (await isTaken()) || undefined, {
      timeoutMs: 60_000,
      everyMs: 100,
    });
  });

  it("is not a proxy: Slack's calls and sockets go through it, and those to nodes never do", async () => {
    await using proxy = await startTunnelProxy();
    const tokens = { appToken: { env: "APP" }, botToken: { env: "BOT" } };
    await using served = await start(
      {
        store: { path: join(directory.path, "proxied.db") },
        slack: { ...tokens, channel: "C0VAULT", apiUrl: slack.apiUrl },
      },
      { APP: "xapp-right", BOT: "xoxb-right", HTTP_PROXY: proxy.host },
    );
    await waitForSubsystem(served, "slack", "ready");
    expect(new Set(proxy.tunnels)).toEqual(new Set([new URL(slack.apiUrl).host]));

    await proxy[Symbol.asyncDispose]();
    expect(await waitForSubsystem(served, "slack", "failed")).toContain("no connection to Slack");
  });
});

describeWith(["postgresql"], "PostgreSQL", () => {
  it("may come after sealwatch, and go for a while", async () => {
    await using server = await startPostgresql();
    const database = await server.createDatabase();
    await server.stop();
    const password = join(directory.path, "password");
    await writeFile(password, ROLE.password);
    const { host, port } = server;
    const served = await start({
      store: {
        postgres: { host, port, database, user: ROLE.user, password: { file: password }, tls: { mode: "disable" } },
      },
    });
    await waitForSubsystem(served, "store", "failed");
    await server.start();
    await waitForSubsystem(served, "runs", "ready");
    await server.kill();
    await waitForSubsystem(served, "store", "failed");
    await server.start();
    await waitForSubsystem(served, "store", "ready");
    await sendAlert({ ...served, token: WEBHOOK }, "firing", alertOf("Late"));
    await served.kill("SIGTERM");
  });
});
