import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { nodesWithoutKey, stepDown } from "../../outages/cut-rotation.ts";
import { abortedBy, approvedBy, runDrill, skippedBy, waitForRun, type Script } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { restartStandbys } from "./restart-standbys.ts";
import { problemsIn, statusOf } from "./status-of.ts";
import { termAt, allTextOf } from "./inspect.ts";

jest.setTimeout(400_000);

const COMMAND = { command: "runbook rotate-keyring prod" };

/** OpenBao's run waits two minutes for a standby's new term. alice gives up as soon as it has read the old one. */
const GIVING_UP: Script = {
  rotate: async (moment) => {
    await approvedBy("bob")(moment);
    const loaded = await waitForRun(
      moment.fixture,
      moment.loaded.run.id,
      "ends, or reads a standby's old term",
      ({ run }) =>
        run.status === "finished" ||
        (run.phase.name === "waiting" && run.phase.step.endsWith(".loaded") && run.phase.progress !== undefined),
    );
    if (loaded.run.status === "open") await skippedBy("alice", "it keeps the old term")({ ...moment, loaded });
  },
};

/** Raft's traffic takes this long each way during the call, so that the hang-up can aim at one write. */
const DELAY_MS = 150;

/**
 * The number of writes that store the keyring, after which the leader uses the new key. The next write passes it to the
 * standbys.
 */
const KEYRING_WRITES: Readonly<Record<ServerProduct, number>> = { vault: 2, openbao: 3 };

describeOnBoth(["vault", "openbao", "openssl"], "rotate-keyring whose call is cut off", (product) => {
  it("leaves a standby that seals itself when it takes over, and a second rotation does not prevent that", async () => {
    await using fixture = await startCutOff(product, KEYRING_WRITES[product]);
    const { cluster, leader } = fixture;

    const { ended } = await runDrill(fixture, COMMAND, GIVING_UP);
    await cluster.call(leader, "PUT", "sys/rotate");

    expect(ended.run).toMatchObject({ result: "stopped" });
    expect(allTextOf(ended)).not.toContain("every node has it");
    expect(await termAt(cluster, leader)).toBe(3);
    expect(await stepDown(cluster, leader)).toBeUndefined();
  });

  it("leads to restart-standbys if the term rose, and then a standby takes over", async () => {
    await using fixture = await startCutOff(product, KEYRING_WRITES[product]);
    const { cluster, leader } = fixture;

    const { ended } = await runDrill(fixture, COMMAND, GIVING_UP);
    const status = await statusOf(fixture);
    const again = await runDrill(fixture, COMMAND, {});
    const moved = await runDrill(
      fixture,
      { command: `runbook move-leader prod node=${leader.name}` },
      { step_down: abortedBy("alice", "it is refused") },
    );
    const restarted = await restartStandbys(fixture);

    expect(problemsIn(status)).toEqual(
      expect.arrayContaining([expect.stringMatching(/^(?:unfinished-rotation|missing-key) /u)]),
    );
    expect([again.ended.run, moved.ended.run]).toMatchObject([{ result: "stopped", gates: [] }, { gates: [] }]);
    expect(problemsIn(await statusOf(fixture)).join(" ")).not.toContain("unfinished-rotation");
    expect(ended.run).toMatchObject({ text: expect.stringContaining("Start the runbook restart-standbys") });
    expect(restarted.ended.run).toMatchObject({ result: "resolved" });
    await waitUntilSettled(cluster);
    expect(await stepDown(cluster, leader)).toBeDefined();
    expect(await nodesWithoutKey(cluster)).toEqual([]);
  });

  it("opens a second gate if the term stayed, and after that rotation a standby takes over", async () => {
    await using fixture = await startCutOff(product, 1);
    const { cluster, leader } = fixture;

    const { ended } = await runDrill(fixture, COMMAND, { rotate: approvedBy("bob") });

    expect(ended.run).toMatchObject({ result: "resolved" });
    expect(ended.run.gates.map(({ outcome }) => outcome)).toEqual(["agreed", "agreed"]);
    expect(await stepDown(cluster, leader)).toBeDefined();
    await waitUntilSettled(cluster);
  });
});

/** A drill in which the connection of the first rotation breaks during this write of the leader, counted from 1. */
async function startCutOff(product: ServerProduct, write: number) {
  await using stack = new AsyncDisposableStack();
  const proxy = stack.use(createServer());
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  const addresses = (cluster: OpenBaoCluster) => {
    proxy.on("connection", cutFirstRotation(cluster, (2 * write - 1) * DELAY_MS));
    return { "vault-0": `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  };
  const options = { product, nodes: 3, tls: false, links: true } as const;
  const fixture = stack.use(
    await startDrill(options, { addresses, runbooks: ["rotate-keyring", "restart-standbys", "move-leader"] }),
  );
  await waitUntilSettled(fixture.cluster);
  const leader = await fixture.cluster.activeNode();
  expect(leader.name).toBe("vault-0");
  const started = stack.move();
  return { ...fixture, leader, [Symbol.asyncDispose]: async () => await started.disposeAsync() };
}

/** Passes each connection on to `vault-0`. */
function cutFirstRotation(cluster: OpenBaoCluster, afterMs: number): (caller: Socket) => void {
  const leader = cluster.node("vault-0");
  const links = cluster.nodes.flatMap((node) => (node === leader ? [] : (node.link ?? [])));
  let wasCut = false;
  return (caller) => {
    const server = connect(Number(new URL(leader.address).port), "127.0.0.1");
    const hangUp = (): void => {
      for (const socket of [caller, server]) socket.destroy();
    };
    for (const socket of [caller, server]) socket.on("error", hangUp).on("close", hangUp);
    caller.on("data", (bytes) => {
      if (wasCut || !bytes.includes("PUT /v1/sys/rotate ")) return;
      wasCut = true;
      for (const link of links) link.delay(DELAY_MS);
      setTimeout(() => {
        hangUp();
        for (const link of links) link.reconnect();
      }, afterMs);
    });
    caller.pipe(server).pipe(caller);
  };
}
