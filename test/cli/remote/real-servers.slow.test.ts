import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { main } from "../../../src/cli/main.ts";
import { SECRET, setUpSecretAccess } from "../../../src/demo/secret-access.ts";
import { logFilesIn } from "../../../src/demo/simulated-logs.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { shellWord } from "../../../src/lib/shell-word.ts";
import { postAlerts, startAlertmanager } from "../../support/alertmanager.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { MAIN } from "../../support/program/serve-process.ts";
import { startProgram } from "../../support/program/start-program.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call, captureIo } from "../captured-io.ts";
import { flagsOf, SESSION_KEY, tokenFile, writeColleagues } from "./colleagues.ts";

jest.setTimeout(240_000);

async function startServers(stack: AsyncDisposableStack, product) {
  const { path: directory } = stack.use(await temporaryDirectory());
  const alertmanager = stack.use(
    await startAlertmanager({ directory, webhookUrl: "http://127.0.0.1:1/", groupBy: [] }),
  );
  const cluster = stack.use(await openBaoForTest({ product, nodes: 3, clusterName: "prod" }));
  const secret = await setUpSecretAccess(cluster);
  const program = await startProgram(cluster, {
    runbooks: ["sealed-node", "recover-cluster"],
    env: SESSION_KEY,
    entry: () => ({
      backups: undefined,
      nodes: cluster.nodes.map(({ name, address, directory: own }) => {
        const { logFile, auditFile } = logFilesIn(own);
        return { name, address, log: { file: logFile }, auditLog: { file: auditFile } };
      }),
      clients: { secrets: [{ prefix: "secret/checkout", maxAge: "90d" }] },
    }),
    config: async ({ directory: own }) => ({
      ...(await writeColleagues(own)),
      alertmanager: { token: { env: "WEBHOOK" }, api: { urls: [alertmanager.address], maxSilence: "4h" } },
    }),
  });
  return { ...stack.use(program), alertmanager, secret, laptop: await setUpLaptop(join(directory, "laptop")) };
}

/** A shell with sealwatch, and no configuration, store or Vault token. */
async function setUpLaptop(directory: string) {
  const [bin, home] = [join(directory, "bin"), join(directory, "home")];
  for (const each of [bin, home]) await mkdir(each, { recursive: true });
  await writeFile(join(bin, "sealwatch"), `#!/bin/sh\nexec node ${shellWord(MAIN)} "$@"\n`, { mode: 0o755 });
  const env = { HOME: home, PATH: [bin, dirname(process.execPath), "/usr/bin", "/bin"].join(":") };
  const run = async (line: string, until?: RegExp) =>
    await new Promise<{ code: number | null; said: string }>((resolve) => {
      const child = execFile("bash", ["-c", `exec ${line}`], { cwd: home, env }, (_error, out, err) =>
        resolve({ code: child.exitCode, said: out + err }),
      );
      let shown = "";
      child.stdout?.on("data", (text) => {
        if (until?.test(shown) === false && until.test((shown += text))) child.kill("SIGINT");
      });
    });
  return { home, run };
}

describeOnBoth(["alertmanager"], "a colleague who has only a token", (product) => {
  const stack = new AsyncDisposableStack();
  let servers: Awaited<ReturnType<typeof startServers>>;
  beforeAll(async () => void (servers = await startServers(stack, product)));
  afterAll(async () => await stack.disposeAsync());

  const as = async (name: string, ...args: readonly string[]) => await call([...args, ...flagsOf(servers, name)]);
  const onHost = async (...args: readonly string[]) => await call([...args, "-c", servers.configFile], servers.env);
  const browserOf = async (name: string) => {
    const { address } = servers.app;
    const post = async (path: string, fields = {}, Cookie = "") => {
      const init = { method: "POST", body: new URLSearchParams(fields), redirect: "manual" } as const;
      return await fetch(address + path, { ...init, headers: { Origin: address, Cookie } });
    };
    const signedIn = await post("/sign-in/begin", {
      token: await readFile(tokenFile(servers.directory, name), "utf8"),
    });
    const Cookie = signedIn.headers.getSetCookie()[0]?.split(";")[0] ?? "";
    return {
      get: async (path: string) => await (await fetch(address + path, { headers: { Cookie } })).text(),
      post: async (path: string) => await (await post(path, {}, Cookie)).text(),
    };
  };

  it("lists the same expiry dates as the server's host, also of a mount that is new to the server", async () => {
    const { cluster } = servers;
    await servers.scrape();
    await cluster.call(await cluster.activeNode(), "PUT", "sys/mounts/pki", { type: "pki" });
    const root = { common_name: "example", issuer_name: "root", ttl: "700h", key_type: "ec" };
    await cluster.call(await cluster.activeNode(), "PUT", "pki/root/generate/internal", root);

    const remote = await as("dave", "expiry", "--json");

    expect(remote).toEqual(await onHost("expiry", "--json"));
    expect(JSON.parse(remote.out).expiries).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ dependency: "issuer", item: "root" }),
        expect.objectContaining({ dependency: "secret", item: SECRET }),
      ]),
    );
  });

  it("learns why a client fails and who changed what, if the web UI shows them the same", async () => {
    const { secret } = servers;
    for (let count = 0; count < 6; count++) await secret.read();
    await secret.delete();
    const why = await waitFor("the explanation", async () => {
      await secret.read();
      const result = await as("dave", "why", "checkout");
      return result.out.includes("undelete") ? result : undefined;
    });
    const filter = ["changes", "--caller=dave", "--path=secret/", "--json"];
    const [changes, local] = [await as("dave", ...filter), await onHost(...filter)];

    expect(why).toMatchObject({ code: 1, out: expect.stringContaining(SECRET) });
    expect(JSON.parse(changes.out)[0].changes).toMatchObject([{ operation: "delete", path: `secret/data/${SECRET}` }]);
    expect(JSON.parse(changes.out)[0].changes).toEqual(JSON.parse(local.out)[0].changes);
    for (const name of ["dave", "erin"])
      for (const command of ["why", "changes"]) {
        const page = await (await browserOf(name)).get(`/${command}`);
        const shown = [page, (await as(name, command)).out].map((text) => text.includes(SECRET));
        expect(shown).toEqual([name === "dave", name === "dave"]);
      }
    await secret.undelete();
  });

  it("silences an alert under their own name as a responder, and only lists silences as a viewer", async () => {
    const { alertmanager, laptop, slack } = servers;
    const labels = { alertname: "VaultNodeSealed", vault_cluster: "prod", vault_node: "vault-1" };
    const add = ["silence", "add", "prod", "--node=vault-1", "--reason=new disk"];
    const stateOfAlert = async () => (await alertmanager.alerts())[0]?.status.state;
    await postAlerts(alertmanager.address, [{ labels, endsAt: new Date(Date.now() + 3_600_000) }]);

    expect(await as("dave", ...add)).toMatchObject({ code: 2, err: expect.stringContaining("role responder") });
    expect(await as("alice", ...add, "--for=5h")).toMatchObject({ code: 2, err: expect.stringContaining("4h") });
    expect(await stateOfAlert()).toBe("active");

    const { io, out, err } = captureIo(async () => undefined);
    const signal = new AbortController().signal;
    expect(await main([...add, ...flagsOf(servers, "alice")], { io, env: {}, signal })).toBe(0);
    const [silence] = JSON.parse((await as("dave", "silence", "list", "--json")).out);

    expect(await stateOfAlert()).toBe("suppressed");
    expect(silence).toMatchObject({ createdBy: expect.stringMatching(/^alice /u), comment: "new disk" });
    expect(out.join("")).toContain(silence.id);
    expect(await as("erin", "silence", "list")).toMatchObject({ code: 2, out: "" });
    expect(await as("dave", "silence", "remove", silence.id)).toMatchObject({ code: 2 });
    await waitFor("the notice in Slack", async () =>
      slack.messages().find((each) => JSON.stringify(each).includes("new disk")),
    );

    expect(await laptop.run(/sealwatch silence remove .*/u.exec(err.join("\n"))?.[0] ?? "")).toMatchObject({ code: 0 });
    expect((await as("dave", "silence", "list", "--json")).out).toBe("[]");
  });

  it("narrows a silence with a label, and widens it with --all", async () => {
    const add = [
      "silence",
      "add",
      "prod",
      "--alert=VaultNodeSealed",
      "--label=zone=a",
      "--all",
      "--reason=x",
      "--json",
    ];
    const { id, matchers } = JSON.parse((await as("alice", ...add)).out);
    await as("alice", "silence", "remove", id);

    expect(matchers.map(({ name }) => name)).toEqual(["alertname", "vault_cluster", "zone"]);
  });

  it("uses the sign-in of `sealwatch login`, but not an assistant's token", async () => {
    const browser = await browserOf("alice");
    const env = { HOME: servers.directory, SEALWATCH_SERVER: servers.app.address };
    const { io, err } = captureIo(async () => {
      const page = await browser.post(/\/sign-in\/terminal\/\S+/u.exec(err.join("\n"))?.[0] ?? "");
      return /<pre>([^<]+)/u.exec(page)?.[1];
    });
    expect(await main(["login"], { io, env, signal: new AbortController().signal })).toBe(0);
    const assistant = /Bearer ([\w.-]+)/u.exec(await browser.post("/sign-in/assistant"))?.[1] ?? "";
    await writeFile(tokenFile(servers.directory, "assistant"), assistant);

    expect(await call(["status"], env)).toMatchObject({ code: 0, out: expect.stringMatching(/^prod: /u) });
    expect(assistant).not.toBe("");
    for (const args of [["changes"], ["silence", "add", "prod", "--reason=x"]])
      expect(await as("assistant", ...args)).toMatchObject({ code: 1, out: "" });
  });

  it("sees a sealed node, and starts and follows its runbook with the commands as they are printed", async () => {
    const { cluster, laptop } = servers;
    const active = await cluster.activeNode();
    const standby = cluster.nodes.find((node) => node !== active);
    await standby?.seal();
    const status = ["sealwatch status", ...flagsOf(servers, "alice").map(shellWord)].join(" ");

    const sealed = await laptop.run(status);
    const [remote, local] = [await as("alice", "status", "--json"), await onHost("status", "--json")];
    const { runCommand, ...next } = JSON.parse(local.out)[0].next;
    const started = await laptop.run(/sealwatch run .*/u.exec(sealed.said)?.[0] ?? "", /operator unseal/u);
    const following = /sealwatch follow .*/u.exec((await laptop.run(status)).said)?.[0] ?? "";
    await standby?.unseal();
    const followed = await laptop.run(following);

    expect(sealed).toEqual({ code: 1, said: expect.stringContaining(`${standby?.name} of prod is sealed`) });
    expect(JSON.parse(remote.out)[0].next).toMatchObject({ ...next, runCommand: expect.stringContaining(runCommand) });
    expect(started.said).toMatch(/continue with: sealwatch follow \S+ --server \S+ --id-token-file /u);
    expect(followed).toEqual({ code: 0, said: expect.stringContaining("RESOLVED") });
    expect(await readdir(laptop.home)).toEqual([]);
  });

  it("is told that nothing was silenced while Alertmanager is down", async () => {
    await servers.alertmanager.stop();

    expect(await as("alice", "silence", "add", "prod", "--reason=x")).toMatchObject({
      code: 1,
      err: expect.stringContaining("nothing was silenced"),
    });
    expect(await as("dave", "silence", "list")).toMatchObject({ code: 1, out: "" });
  });
});
