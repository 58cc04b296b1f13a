import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, describe, expect, it, jest } from "@jest/globals";
import { systemClock } from "../../../src/app/system.ts";
import { main } from "../../../src/cli/main.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { newPersonalToken } from "../../../src/people/identity/personal-tokens.ts";
import { startSimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { serveProcess } from "../../support/program/serve-process.ts";
import { startProgram } from "../../support/program/start-program.ts";
import { call, captureIo } from "../captured-io.ts";
import { flagsOf, SESSION_KEY, tokenFile, writeColleagues } from "./colleagues.ts";

jest.setTimeout(60_000);

const REPORTS = [["status"], ["why"], ["changes"], ["expiry"]];
const COMMANDS = [
  ...REPORTS,
  ["silence", "list"],
  ["silence", "add", "prod", "--reason=x"],
  ["silence", "remove", "1"],
];
const SECRET = `hvs.${"CAESIJ0123456789".repeat(6)}`;

async function startServer() {
  return await startProgram(await startSimulatedCluster({ clock: systemClock, clusterName: "prod" }), {
    runbooks: ["first-look"],
    env: SESSION_KEY,
    entry: () => ({ backups: undefined }),
    config: async ({ directory }) => ({
      ...(await writeColleagues(directory)),
      slack: undefined,
      alertmanager: undefined,
    }),
  });
}

/** Gives every request the same response, and records what it was sent. */
async function startOther(status: number, body: string) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(request.url ?? "");
    response.writeHead(status).end(body);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, requests, [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose]() };
}

describe("a colleague who has only a token", () => {
  let program: Awaited<ReturnType<typeof startServer>>;
  beforeAll(async () => void (program = await startServer()));
  afterAll(async () => await program[Symbol.asyncDispose]());

  const as = async (name: string, ...args: readonly string[]) => await call([...args, ...flagsOf(program, name)]);
  const at = async (server: string, args: readonly string[]) =>
    await call([...args, "--server", server, "--id-token-file", tokenFile(program.directory, "alice")]);

  it.each(
    [
      ...REPORTS,
      ...REPORTS.map((args) => [...args, "--json"]),
      ["status", "prd"],
      ["why", "--cluster=prd"],
      ["why", "--operation=list"],
      ["changes", "--from=yesterday"],
      ["silence", "list", "--json"],
    ].map((args) => [args]),
  )("gets the output and exit code of the server's own host for %j", async (args) => {
    const local = await call([...args, "--config", program.configFile], program.env);

    const remote = await as("dave", ...args);

    expect(remote).toMatchObject({ code: local.code, out: local.out, err: expect.stringContaining(local.err) });
    expect(remote.out + remote.err).not.toBe("");
  });

  it("gets the engine's refusal for an approval of a run that never had a gate", async () => {
    const { out } = await as("alice", "run", "first-look", "cluster=prod");
    const [runId = ""] = out.split(":");

    expect(await as("alice", "approve", runId)).toMatchObject({ code: 2, err: expect.stringContaining("has ended") });
  });

  it("is told where a command runs that needs the configuration", async () => {
    const { out, err } = await as("dave", "changes");

    expect(out).toContain("sealwatch doctor");
    expect(err).toMatch(/`sealwatch doctor`.* host/u);
  });

  it.each(REPORTS)("is refused %s without a role, although visitors may read the pages", async (command) => {
    expect(await as("erin", command)).toEqual({ code: 1, out: "", err: expect.stringContaining("role viewer") });
  });

  it.each(["clusters", "reports/status", "reports/why", "reports/changes", "reports/expiry", "silences"])(
    "is the only one to get /api/%s",
    async (path) => {
      const statusOf = async (headers: Record<string, string>) =>
        (await fetch(`${program.app.address}/api/${path}`, { headers })).status;
      const erin = await readFile(tokenFile(program.directory, "erin"), "utf8");

      expect(await statusOf({})).toBe(401);
      expect(await statusOf({ Authorization: `Bearer ${erin}` })).toBe(path === "silences" ? 409 : 403);
    },
  );

  it.each(COMMANDS.map((args) => [args]))("fails %j with the cause if it gets no report", async (args) => {
    await writeFile(tokenFile(program.directory, "stranger"), newPersonalToken().reveal());
    await using older = await startOther(404, '{"error":"there is no such address in the API"}');
    await using website = await startOther(200, "[]");
    const down = await startOther(200, "");
    await down[Symbol.asyncDispose]();
    const failure = (cause: RegExp) => ({ code: 1, out: "", err: expect.stringMatching(cause) });

    expect(await as("stranger", ...args)).toEqual(failure(/no person has it/u));
    expect(await call([...args, "--server", program.app.address], { HOME: program.directory })).toEqual(
      failure(/sealwatch login --server/u),
    );
    expect(await at(older.address, args)).toEqual(failure(/older.*upgrade/u));
    expect(await at(website.address, args)).toEqual(failure(/not sealwatch's/u));
    expect(await at(down.address, args)).toEqual(failure(/refused/u));
  });

  it.each([
    [["status", "--login"], "--login"],
    [["why", "--policies=shop", "secret/a"], "--server"],
    [["why", SECRET], "rotate"],
    [["silence", "add", "prod", `--reason=${SECRET}`], "rotate"],
    [["silence", "remove", SECRET], "rotate"],
  ])("is refused %j before anything is sent", async (args, cause) => {
    await using server = await startOther(200, "{}");

    expect(await at(server.address, args)).toEqual({ code: 2, out: "", err: expect.stringContaining(cause) });
    expect(server.requests).toEqual([]);
  });

  it("reaches the server through the environment, unless the command names a configuration", async () => {
    await using other = await startOther(500, "");
    const signedIn = { SEALWATCH_ID_TOKEN_FILE: tokenFile(program.directory, "dave") };
    const beside = { ...program.env, ...signedIn, SEALWATCH_SERVER: other.address };
    const vault = { VAULT_ADDR: program.cluster.nodes[0]?.address ?? "", VAULT_TOKEN: program.cluster.rootToken };
    const clusterOf = async (env: Record<string, string>, ...args: readonly string[]) =>
      JSON.parse((await call(["status", "--json", ...args], env)).out)[0].cluster;

    expect(await clusterOf({ ...signedIn, SEALWATCH_SERVER: program.app.address })).toBe("prod");
    expect(await clusterOf({ ...beside, ...vault }, "--server", program.app.address)).toBe("prod");
    expect(await clusterOf({ ...beside, ...vault, SEALWATCH_SERVER: program.app.address })).toBe("prod");
    expect(await clusterOf(beside, "--config", program.configFile)).toBe("prod");
    expect(other.requests).toEqual([]);
  });
});

describe("a remote status", () => {
  it("does not repeat a reading from before a node stopped", async () => {
    await using program = await startServer();
    const status = async () => (await call(["status", ...flagsOf(program, "dave")])).code;
    expect(await status()).toBe(0);

    await program.cluster.stop("vault-2");

    expect(await status()).toBe(1);
  });

  it("turns Unknown when the server goes away during --watch", async () => {
    await using program = await startServer();
    const { io, out } = captureIo();
    const interrupted = new AbortController();
    const args = ["status", "--watch", "--json", ...flagsOf(program, "dave")];
    const ending = main(args, { io, env: {}, signal: interrupted.signal });
    await waitFor("the first report", async () => out[0]);

    await program.stopApp();
    await waitFor("the second report", async () => out[1]);
    interrupted.abort();

    expect(out.map((line) => JSON.parse(line)[0])).toMatchObject([
      { cluster: "prod", serves: true },
      { cluster: "prod", serves: false, condition: "Unknown", nodes: [] },
    ]);
    expect(await ending).toBe(1);
  });

  it("is not healthy while the server's configuration leaves a cluster out", async () => {
    await using program = await startServer();
    await program.stopApp();
    const file = await program.configure({ "clusters.1": { name: "staging", nodes: "none" } });
    await using app = await serveProcess(file, program.env);
    const status = async (...args: readonly string[]) =>
      await call(["status", ...args, ...flagsOf({ ...program, app }, "dave")]);

    expect(await status()).toMatchObject({ code: 1, err: expect.stringContaining("staging") });
    expect(await status("staging")).toMatchObject({ code: 2, err: expect.stringContaining("has errors") });
    expect(await status("prod")).toMatchObject({ code: 0 });
  });
});
