import { expect, it, jest } from "@jest/globals";
import { main } from "../../../../src/cli/main.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { visibleText } from "../../acceptance/threads/count-words.ts";
import { captureIo } from "../../../cli/captured-io.ts";
import { every } from "../../outages/application.ts";
import { WITH_LOG_FILES } from "../../outages/log-files.ts";
import { editConfig, write } from "../../outages/operator.ts";
import { forbidMlock } from "../../outages/server-outages.ts";
import { readVersion, requireBinary } from "../../../support/binaries.ts";
import { describeWith } from "../../../support/real.ts";
import { startDrill } from "./drill-fixture.ts";
import { endDrill } from "./record.ts";
import { runDrill, type StepContext } from "./run-drill.ts";
import { currentNode, OFFERED, preparedBy, unsealed } from "./upgrade-steps.ts";

jest.setTimeout(300_000);

const CAUSE = "Failed to lock memory";

async function startNewVersion(context: StepContext): Promise<void> {
  const node = currentNode(context);
  node.useBinary(requireBinary("vault-2"));
  await node.start();
}

async function expectCauseInTask({ fixture, loaded: { run } }: StepContext): Promise<void> {
  const { io, out } = captureIo();
  const interrupt = new AbortController();
  const terminal = { io, env: fixture.env, signal: interrupt.signal };
  const following = main(["follow", run.id, "--config", fixture.configFile], terminal);
  const task = () => visibleText(fixture.slack.messages().findLast(({ text }) => text.includes(":wrench:")));
  try {
    const check = async () => {
      for (const screen of [task(), out.join("\n")]) expect(screen).toContain(CAUSE);
      return true;
    };
    await waitFor("the cause in the task", check, { timeoutMs: 60_000 });
  } finally {
    interrupt.abort();
    await following;
  }
}

describeWith(["vault", "vault-2", "openssl"], "upgrade from Vault 1 to Vault 2, which exits at startup", () => {
  it("shows why in the waiting task, in Slack and the terminal, goes on after the fix, and then sees a key ceremony", async () => {
    await using fixture = await startDrill({ product: "vault", nodes: 3 }, { ...OFFERED, ...WITH_LOG_FILES });
    using _scrapes = every(15_000, fixture.scrape);
    const version = await readVersion("vault-2");
    let swaps = 0;

    const carried = await runDrill(
      fixture,
      { command: `runbook upgrade prod version=${version} snapshot=before.snap stable=1s` },
      {
        ...preparedBy("alice"),
        "rolling.swap": async (context) => {
          const node = currentNode(context);
          await node.kill("SIGTERM");
          if (swaps++ === 0) {
            await forbidMlock(node);
            await expect(node.start()).rejects.toThrow(CAUSE);
            await expectCauseInTask(context);
            await editConfig(node, (text) => text.replace("disable_mlock = false", "disable_mlock = true"));
          }
          await startNewVersion(context);
        },
        "rolling.unseal": unsealed,
        "rolling.stop_leader": async (context) => await currentNode(context).kill("SIGTERM"),
        "rolling.swap_leader": startNewVersion,
      },
    );

    const { cluster } = fixture;
    expect([swaps, carried.ended.run]).toMatchObject([2, { result: "resolved" }]);
    for (const node of cluster.nodes)
      expect((await cluster.call(node, "GET", "sys/health")).body).toMatchObject({ version, sealed: false });
    await endDrill(fixture, carried, {
      name: "upgrade-to-2",
      fault: `an upgrade to ${version}, whose first node cannot lock its memory`,
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook upgrade",
      verified: `every node's own sys/health says unsealed, and ${version}`,
    });

    // From 2.0 on, reading a ceremony's status takes a token.
    await write(cluster, "sys/generate-root/attempt");
    const next = await runDrill(fixture, { command: "runbook upgrade prod version=2.99.0 snapshot=next.snap" }, {});
    expect(next.ended.run).toMatchObject({ result: "stopped", text: expect.stringContaining("root token") });
  });
});
