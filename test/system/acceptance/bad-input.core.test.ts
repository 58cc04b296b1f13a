import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { parse, stringify } from "yaml";
import { systemClock } from "../../../src/app/system.ts";
import { main } from "../../../src/cli/main.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { startSimulatedCluster, type SimulatedCluster } from "../../../src/sandbox/vault/simulated-cluster.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";
import { serveProcess } from "../../support/program/serve-process.ts";

/*
 * For invalid input, sealwatch must name the file, line and column, what it expected and the nearest known name, and
 * exit with code 2. A running instance must keep its last valid configuration and runbooks.
 */
describe("bad input", () => {
  let directory: TemporaryDirectory;
  let cluster: SimulatedCluster;
  let config: string;
  let runbook: string;
  beforeAll(async () => {
    directory = await temporaryDirectory();
    cluster = await startSimulatedCluster({ clock: systemClock });
    config = join(directory.path, "sealwatch.yaml");
    const runbooks = join(directory.path, "runbooks");
    runbook = join(runbooks, "sealed-node.yaml");
    await cp(join(packageRoot, "runbooks", "sealed-node.yaml"), runbook);
    await writeFile(
      config,
      stringify({
        listen: "127.0.0.1:0",
        store: { path: join(directory.path, "sealwatch.db") },
        runbooks: { directory: runbooks },
        clusters: [{ name: "prod", nodes: cluster.nodes.map(({ name, address }) => ({ name, address })) }],
      }),
    );
  });
  afterAll(async () => {
    await cluster.close();
    await directory[Symbol.asyncDispose]();
  });

  const mistakes: readonly {
    name: string;
    file: () => string;
    change: (text: string) => string;
    command: (file: string) => string[];
    /** A server still starts with the valid runbooks. It exits only if the configuration has no valid cluster. */
    alsoRefusedBy: readonly string[];
    says: RegExp;
  }[] = [
    {
      name: "a wrong key in the configuration",
      file: () => config,
      change: (text) => text.replace("nodes:", "nods:"),
      command: (file) => ["config", "check", file],
      alsoRefusedBy: ["serve", "--config"],
      says: /sealwatch\.yaml:\d+:\d+: unknown key "nods"; did you mean "nodes"\?/u,
    },
    {
      name: "a wrong action name in a runbook",
      file: () => runbook,
      change: (text) => text.replace("check: vault.raft-peers", "check: vault.raft-peesr"),
      command: (file) => ["runbook", "lint", file],
      alsoRefusedBy: ["config", "check"],
      says: /sealed-node\.yaml:\d+:\d+: .*vault\.raft-peesr.*did you mean "?vault\.raft-peers"?/u,
    },
    {
      name: "broken YAML",
      file: () => runbook,
      change: (text) => text.replace("steps:", "steps: ["),
      command: (file) => ["runbook", "lint", file],
      alsoRefusedBy: ["config", "check"],
      says: /sealed-node\.yaml:\d+:\d+: .*\(yaml-syntax\)/u,
    },
  ];

  it.each(mistakes)(
    "$name is refused with its position and exit code 2",
    async ({ file, change, command, alsoRefusedBy, says }) => {
      const good = await readFile(file(), "utf8");
      await writeFile(file(), change(good));
      try {
        const result = await call(...command(file()));
        expect(result.code).toBe(2);
        expect(result.err).toMatch(says);
        const refused = await call(...alsoRefusedBy, config);
        expect(refused.code).toBe(2);
        expect(refused.err).toMatch(says);
      } finally {
        await writeFile(file(), good);
      }
    },
  );

  it("does not disturb a running instance: it keeps the last good set, says what is wrong, and takes the next good one", async () => {
    await using running = await serveProcess(config, {});
    const good = await readFile(runbook, "utf8");
    const page = async (): Promise<string> => await (await fetch(`${running.address}/runbooks/sealed-node`)).text();
    expect(await page()).toContain("Sealed node");
    try {
      await writeFile(runbook, good.replace("check: vault.health", "check: vault.helth"));
      running.hangUp();
      await waitFor("the complaint", async () =>
        /a runbook is broken; its last good version stays in use/u.test(running.output()) ? true : undefined,
      );
      expect(running.output()).toMatch(/sealed-node\.yaml:\d+:\d+/u);
      expect(await page()).toContain("Sealed node");
      await writeFile(runbook, good.replace("title: Sealed node", "title: Sealed node tonight"));
      running.hangUp();
      await waitFor("the new text", async () => ((await page()).includes("Sealed node tonight") ? true : undefined));
    } finally {
      await writeFile(runbook, good);
    }
  });

  it("names an unknown subcommand's nearest neighbour and prints help on request", async () => {
    expect(await call("stauts")).toMatchObject({ code: 2, err: expect.stringContaining("Did you mean status?") });
    expect(await call("--help")).toMatchObject({ code: 0, out: expect.stringContaining("Usage: sealwatch") });
    expect(parse(await readFile(config, "utf8"))).toHaveProperty("clusters");
  });
});

async function call(
  ...args: readonly string[]
): Promise<{ readonly code: number; readonly out: string; readonly err: string }> {
  const out: string[] = [];
  const err: string[] = [];
  const io = {
    out: (line: string) => void out.push(line),
    exact: (text: string) => void out.push(text),
    err: (line: string) => void err.push(line),
    ask: async () => undefined,
    interactive: false,
  };
  const code = await main(args, { io, env: {}, signal: new AbortController().signal });
  return { code, out: out.join("\n"), err: err.join("\n") };
}
