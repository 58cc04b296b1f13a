import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster } from "../../../../src/demo/openbao/openbao.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { startWriter } from "../operator/writer.ts";
import { AUTO_UNSEALED, autoUnsealOf, startKms } from "./auto-unsealed.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { approvedBy, runDrill, type StepHandler } from "./run-drill.ts";

jest.setTimeout(400_000);

/** Like Rundeck, it accepts a job at once, and runs it afterwards. */
async function startJobRunner(clusterOf: () => OpenBaoCluster) {
  const jobs: string[] = [];
  let last = Promise.resolve();
  const server = createServer((request, response) => {
    const [, operation = "", name = ""] = (request.url ?? "").split("/");
    const node = clusterOf().node(name);
    jobs.push(`${operation} ${name}`);
    response.writeHead(202).end();
    last = last.then(async () => await (operation === "stop" ? node.kill("SIGTERM") : node.start()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const calls = ["stop", "start"].map((operation) => ({
    name: `${operation}-vault`,
    description: `Runs the job that does a node's ${operation}.`,
    danger: "reversible",
    http: { method: "POST", url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/${operation}/{node}` },
  }));
  return { jobs, calls, [Symbol.asyncDispose]: async () => await last.finally(() => server.close()) };
}

describeOnBoth(["vault", "openbao", "openssl"], "rolling-restart with a job runner's HTTP calls", (product) => {
  it("restarts every node after two approvals, the active node last, and loses no write", async () => {
    await using kms = await startKms(product);
    const runner = await startJobRunner(() => fixture.cluster);
    await using fixture = await startDrill(
      { product, nodes: 3, seal: autoUnsealOf(kms) },
      {
        config: () => ({ calls: runner.calls }),
        entry: () => ({ calls: { stop: "stop-vault", start: "start-vault" } }),
      },
    );
    await using _runner = runner;
    const { cluster } = fixture;
    const leader = await cluster.activeNode();
    await using load = await startWriter(cluster);
    const gates: string[] = [];
    const approve: StepHandler = async (moment) => {
      gates.push(moment.loaded.run.phase.gate.plan.danger);
      await approvedBy("bob")(moment);
    };

    const result = await runDrill(
      fixture,
      { command: "runbook rolling-restart prod stable=2s", by: "alice" },
      { "rolling.restart_node": approve, "rolling.stop_node": approve },
    );
    const { lostWithoutConsent: lost, acknowledged: writes } = await load.verify();

    expect(result.ended.run).toMatchObject({ result: "resolved" });
    expect(gates).toEqual(["disruptive", "disruptive"]);
    const order = [...cluster.nodes.filter((node) => node !== leader), leader];
    expect(runner.jobs).toEqual(order.flatMap(({ name }) => [`stop ${name}`, `start ${name}`]));
    expect({ lost, hasWrites: writes > 10 }).toEqual({ lost: [], hasWrites: true });
    await endDrill(fixture, result, {
      name: "rolling-restart-with-calls",
      fault: "none; a writer was at work",
      cluster: AUTO_UNSEALED,
      begun: "/vault runbook",
      verified: `each node was stopped and started once, and all of ${writes} acknowledged writes were read again`,
    });
  });
});
