import { writeFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { silentLogger } from "../../../../src/lib/logger.ts";
import { startWriter } from "../../runbooks/drills/slowness.ts";
import { readVersion, requireBinary } from "../../../support/binaries.ts";
import { describeWith } from "../../../support/real.ts";
import { slowDownDisk } from "../../../support/slow-disk.ts";
import { openPage, PHONE, startChromium } from "../../../web/browser.ts";
import { settingsOf, startSurroundings } from "../night-fixture.ts";
import { FIVE, type Machines } from "./five.ts";
import { browserHands } from "./hands.ts";
import { measureThread } from "./measure.ts";
import { startReadyApp } from "../../../../src/app/app.ts";

/** A directory that gets each thread's screens, text and figures. */
const SCREENS = process.env["THREAD_SCREENS"];

async function machinesOf(cluster: OpenBaoCluster, held: AsyncDisposableStack): Promise<Machines> {
  const leader = await cluster.activeNode();
  const slowness = held.use(new AsyncDisposableStack());
  return {
    leader: leader.name,
    standby: cluster.nodes.find(({ name }) => name !== leader.name)?.name ?? "",
    target: await readVersion("vault"),
    seal: async (node) => await cluster.node(node).seal(),
    unseal: async (node) => await cluster.node(node).unseal(),
    stop: async (node) => await cluster.node(node).kill("SIGTERM"),
    start: async (node) => await cluster.node(node).start(),
    install: (node) => cluster.node(node).useBinary(requireBinary("vault")),
    slowDisk: async (isSlow) => {
      if (!isSlow) return await slowness.disposeAsync();
      slowness.use(await startWriter(cluster));
      slowness.use(slowDownDisk(leader.pid ?? 0, 150));
    },
    unsealed: async () => {
      const responses = await Promise.all(
        cluster.nodes.map(async (node) => await cluster.call(node, "GET", "sys/health")),
      );
      return cluster.nodes.filter((_node, index) => responses[index]?.status !== 503).map(({ name }) => name);
    },
  };
}

describeWith(["vault", "vault-previous", "chromium", "strace"], "by clicks at 375 px on Vault", () => {
  it.each(FIVE)(
    "$runbook is carried out within its clicks",
    async (emergency) => {
      const binary = requireBinary(emergency.runbook === "upgrade" ? "vault-previous" : "vault");
      await using around = await startSurroundings({ product: "vault", nodes: 3, binary, tls: false });
      await using held = new AsyncDisposableStack();
      const { slack, cluster, env } = around;
      const app = await startReadyApp({
        settings: await settingsOf(await around.configure(), env),
        env,
        logger: silentLogger,
      });
      held.defer(app.stop);
      const { page } = await openPage(held.use(await startChromium()), slack.pageUrl, PHONE);
      const file = SCREENS && `${SCREENS}/vault-${emergency.runbook}`;
      const fixture = {
        app,
        slack,
        alert: async () => await Promise.reject(new Error("these runs begin with a command")),
      };
      const environment = {
        fixture,
        machines: await machinesOf(cluster, held),
        hands: browserHands(slack, page, file),
      };
      const { figures, thread, run } = await measureThread(environment, emergency);
      if (file !== undefined) await writeFile(`${file}.txt`, `${JSON.stringify(figures)}\n\n${thread}\n`);
      expect(run).toMatchObject(emergency.restsAt === undefined ? { result: "resolved" } : { status: "open" });
      expect(figures.clicks).toBeLessThanOrEqual(emergency.limits.clicks);
    },
    600_000,
  );
});
