/* The promises that need a particular incident. These scenarios run while nothing else is broken. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import type { Round } from "./faults.ts";
import type { ChaosFixture } from "./fixture.ts";

/** Throws if the promise is broken. */
type Scenario = (round: Round) => Promise<void>;

export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  "P13: the metric, the alert, the page and status name the same sealed node": async ({ fixture, dice }) => {
    const node = dice.pick(fixture.cluster.nodes);
    const { address } = dice.pick(fixture.replicas);
    await node.seal();
    try {
      await see(
        `${address}/metrics`,
        new RegExp(`^sealwatch_problem\\{(?=.*"sealed-node").*"${node.name}".* 1$`, "mu"),
      );
      const alerts = await fixture.prometheus.waitForAlert("VaultNodeSealed", "firing", 60_000);
      if (alerts.some(({ labels }) => labels["vault_node"] !== node.name))
        throw new Error("the alert names another node");
      const sentence = new RegExp(`${node.name}\\S* of \\S*prod\\S* is sealed`, "u");
      await see(`${address}/`, sentence);
      const status = await inTerminal(fixture, ["status"]);
      if (!sentence.test(status)) throw new Error(`status says: ${status}`);
    } finally {
      await node.unseal();
    }
  },

  "P4, P5: without Slack and without a leader, a run goes from start to end in a terminal": async ({ fixture }) => {
    const sealed = fixture.cluster.nodes.slice(0, 2);
    fixture.slack.down();
    try {
      for (const node of sealed) {
        await node.kill();
        await node.start();
      }
      const said = inTerminal(fixture, ["run", "look", "cluster=prod"]);
      const { id } = await waitFor("the run", async () =>
        (await fixture.store.runs.list({ open: true, limit: 100 })).find(({ summary }) => summary.runbook === "look"),
      );
      const output = await inTerminal(fixture, ["confirm", id]);
      if (!/resolved/iu.test(await said)) throw new Error(`the terminals say: ${await said}\n${output}`);
    } finally {
      fixture.slack.up();
      await Promise.all(sealed.map(async (node) => await node.unseal()));
    }
  },

  "P12: a replica refuses a broken configuration and keeps the last good one": async ({ fixture, dice }) => {
    const { address, configFile, signal } = dice.pick(fixture.replicas);
    const good = await readFile(configFile, "utf8");
    try {
      await writeFile(configFile, good.replace('"clusters"', '"clustres"'));
      signal("SIGHUP");
      await see(`${address}/metrics`, /^(?=[^]*^sealwatch_node_up)[^]*^sealwatch_config_last_reload_successful 0$/mu);
    } finally {
      await writeFile(configFile, good);
      signal("SIGHUP");
    }
    await see(`${address}/metrics`, /^sealwatch_config_last_reload_successful 1$/mu);
  },
};

async function see(url: string, pattern: RegExp): Promise<void> {
  const poll = async () => pattern.test(await (await fetch(url)).text()) || undefined;
  await waitFor(`${pattern.source} at ${url}`, poll, { everyMs: 500 });
}

async function inTerminal({ replicas, env }: ChaosFixture, args: readonly string[]): Promise<string> {
  const main = join(packageRoot, "src", "main.ts");
  const options = { env, timeout: 120_000 };
  const child = spawn(process.execPath, [main, ...args, "--config", replicas[0].configFile], options);
  child.stdin.end();
  const [out, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "exit")]);
  return out + errors;
}
