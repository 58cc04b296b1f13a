import { expect, it, jest } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { skipConsequence } from "../../../../src/runs/screen/exits.ts";
import { toneOf } from "../../../../src/runs/screen/remarks.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { begin, holds, reject } from "../../../support/slack-actions.ts";
import { autoUnsealOf, startKms } from "./auto-unsealed.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { startIntruder } from "./intruder.ts";
import { pathOf } from "./path-of.ts";
import { abortedBy, answeredBy, approvedBy, doneBy, inSequence, playOut, runDrill, skippedBy } from "./run-drill.ts";
import { waitForRun, type Script, type StepContext, type StepHandler } from "./run-drill.ts";
import { closedByHand } from "./sealed-by-two.ts";

jest.setTimeout(420_000);

const SEAL = { command: "runbook emergency-seal prod" };
const REOPEN = { command: "runbook reopen-after-seal prod" };

const SEALING: Script = {
  measure: answeredBy("alice", "seal everything"),
  reason: answeredBy("alice", "a token leaked"),
  seal_all: async (moment) => {
    expect(moment.loaded.run).toMatchObject({ phase: { name: "gate" } });
    await approvedBy("bob", "carol")(moment);
  },
  stop_open: closedByHand,
};

describeOnBoth(["vault", "openbao", "openssl"], "an emergency seal with a node down", (product) => {
  it("goes on past a killed standby, notices when it opens, and hands over to the reopening", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const down = await standbyOf(cluster);
    await down.kill();
    let reopening = "";

    const { ended } = await runDrill(fixture, SEAL, {
      ...SEALING,
      silent: inSequence(async () => {
        await down.start();
        await down.unseal();
      }, doneBy("alice")),
      stop_open: async (moment) => {
        if (down.pid !== undefined) {
          await fixture.slack.waitForMessage((message) => message.broadcast && holds(message, down.name));
          expect(await findings(fixture)).toContain(`unsealed-during-seal ${down.name}`);
        }
        await closedByHand(moment);
      },
      "rounds[0].guard": async () => {
        expect(await findings(fixture)).toEqual(["sealed-on-purpose"]);
        reopening = await begin(fixture, REOPEN);
      },
    });

    expect(ended.run).toMatchObject({ result: "resolved", text: expect.stringContaining(reopening) });
    const calls = ended.run.steps.filter(({ id }) => id === "seal_all");
    expect(calls.map((step) => toneOf(ended.run, step))).toEqual(["warning"]);
    await openNode(down);
    expect(await findings(fixture)).toContain(`unsealed-during-seal ${down.name}`);

    // A new seal takes over in turn.
    const again = await begin(fixture, SEAL);
    const overruled = await waitForRun(fixture, reopening, "ends", ({ run }) => run.status === "finished");
    expect(overruled.run).toMatchObject({ result: "stopped", text: expect.stringContaining(again) });
  });

  it("keeps clients out while a frozen node was never sealed, whatever is skipped", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    await using intruder = await startIntruder(cluster);
    const frozen = await standbyOf(cluster);
    await intruder.getsFrom();
    frozen.suspend();
    const skip = skippedBy("alice", "its host cannot be reached");
    const sealed = await runDrill(fixture, SEAL, { ...SEALING, silent: skip, "rounds.guard": skip });
    expect(sealed.ended.run).toMatchObject({ result: "stopped" });
    expect(await findings(fixture)).toEqual([`unverified-seal ${frozen.name}`, "sealed-on-purpose"]);

    const open: StepHandler = async (moment) => {
      const node = cluster.nodes.find(({ name }) => textOf(moment).includes(`\`${name}\``));
      await (node === undefined || node === frozen ? skip(moment) : openNode(node));
    };
    const script: Script = {
      findings: doneBy("alice"),
      storage: answeredBy("alice", "no"),
      cut_off: doneBy("alice"),
      "first.shares": open,
      "first.start": open,
      which_list: answeredBy("alice", "none"),
      prefix: answeredBy("alice", "none"),
      by_hand: async (moment) => {
        const { accessor } = intruder;
        await cluster.call(await cluster.activeNode(), "POST", "auth/token/revoke-accessor", { accessor });
        await doneBy("alice")(moment);
      },
      full_go_on: answeredBy("alice", "no"),
      credentials: doneBy("alice"),
      let_in: () => Promise.reject(new Error(`clients are let in beside ${frozen.name}`)),
    };
    const refused = await runDrill(fixture, REOPEN, orElse(script, skip));
    expect(refused.ended.run).toMatchObject({ result: "stopped", text: expect.stringContaining(frozen.name) });
    expect(await findings(fixture)).toContain(`unverified-seal ${frozen.name}`);

    const stopping = { ...script, stop_stale: async () => await frozen.kill(), let_in: doneBy("alice") };
    const admitted = await runDrill(
      fixture,
      REOPEN,
      orElse({ ...stopping, stop_stale: andDone(stopping.stop_stale) }, skip),
    );
    expect(pathOf(admitted.ended)).toContain("let_in");
    expect((await findings(fixture)).join()).not.toMatch(/seal/u);
    await intruder.getsNothing();
  });

  it("with auto-unseal and a frozen leader, still alerts after an abort and a restart of sealwatch", async () => {
    await using kms = await startKms(product);
    await using fixture = await startDrill({ product, nodes: 3, seal: autoUnsealOf(kms) });
    const { cluster } = fixture;
    const frozen = await cluster.activeNode();
    await fixture.scrape();
    const id = await begin(fixture, SEAL);
    await playOut(fixture, id, {
      ...SEALING,
      reason: async (moment) => {
        frozen.suspend();
        // An election may outlast the run's wait for a leader, and the run then has people close the nodes by hand.
        await waitFor("another leader", async () => {
          const others = cluster.nodes.filter((node) => node !== frozen);
          const responses = await Promise.all(
            others.map(async (node) => await cluster.call(node, "GET", "sys/leader")),
          );
          return responses.some(({ body }) => body.is_self === true);
        });
        await answeredBy("alice", "a token leaked")(moment);
      },
      silent: abortedBy("alice", "we go on by hand"),
    });
    const startAgain = await fixture.stopApp();
    await startAgain();
    expect((await findings(fixture))[0]).toBe(`unverified-seal ${frozen.name}`);

    frozen.resume();
    for (const node of cluster.nodes.filter((each) => each !== frozen)) {
      await node.kill();
      await node.start();
    }
    await waitFor("a leader", async () => await cluster.activeNode().catch(() => undefined));
    expect(await findings(fixture)).toEqual(
      expect.arrayContaining(cluster.nodes.map(({ name }) => `unsealed-during-seal ${name}`)),
    );
    expect(await fixture.scrape()).toContain('problem="unsealed-during-seal"');
  });

  it("raises no alarm about a seal that was rejected and skipped", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { ended } = await runDrill(fixture, SEAL, {
      ...SEALING,
      seal_all: inSequence(
        async ({ loaded }) => {
          await reject(fixture, loaded, "bob", "false alarm");
        },
        async (moment) => {
          const { run } = moment.loaded;
          expect(run.status === "open" && skipConsequence(run)).toContain("outage");
          await skippedBy("alice", "rejected")(moment);
        },
      ),
      stop_open: skippedBy("alice", "rejected"),
    });

    expect(ended.run).toMatchObject({ result: "stopped" });
    expect(pathOf(ended).filter((step) => step.includes("alarm"))).toEqual([]);
    expect((await findings(fixture)).join()).not.toMatch(/seal/u);
  });
});

describeOnBoth(["vault", "openbao", "openssl"], "a second seal that is called off", (product) => {
  it.each([
    ["aborted", abortedBy("alice", "rejected")],
    ["skipped", skippedBy("alice", "rejected")],
  ])("leads back to the reopening that it has ended, if it is %s", async (_how, callOff) => {
    await using fixture = await startDrill({ product, nodes: 3 });
    await runDrill(fixture, SEAL, { ...SEALING, silent: doneBy("alice"), "rounds.guard": skippedBy("alice", "over") });
    const open: StepHandler = async (moment) => {
      for (const node of fixture.cluster.nodes) if (textOf(moment).includes(`\`${node.name}\``)) await openNode(node);
    };
    const reopening: Script = {
      storage: answeredBy("alice", "no"),
      which_list: answeredBy("alice", "none"),
      prefix: answeredBy("alice", "none"),
      ...Object.fromEntries(
        ["findings", "cut_off", "by_hand", "credentials", "let_in"].map((id) => [id, doneBy("alice")]),
      ),
    };
    const sealAgain: StepHandler = async ({ loaded: { run } }) => {
      const rejected: StepHandler = async ({ loaded }) => {
        await waitForRun(fixture, run.id, "ends", (ended) => ended.run.status === "finished");
        await reject(fixture, loaded, "bob", "false alarm");
      };
      const script = { ...SEALING, seal_all: inSequence(rejected, callOff), stop_open: callOff };
      const { ended } = await runDrill(fixture, SEAL, script);
      const said = JSON.stringify(fixture.slack.messages().filter((message) => holds(message, "still in force")));
      expect([ended.run.status, said]).toEqual(["finished", expect.stringContaining("reopen-after-seal")]);
      expect(said).not.toMatch(/switch back on/u);
    };

    const overruled = await runDrill(fixture, REOPEN, orElse({ ...reopening, by_hand: sealAgain }, open));

    expect(overruled.ended.run).toMatchObject({ result: "stopped" });
    expect(await findings(fixture)).toEqual([
      expect.stringContaining("unsealed-during-seal"),
      expect.stringContaining("unsealed-during-seal"),
      "sealed-on-purpose",
    ]);
    const status = await fixture.terminal("status");
    expect(status).toContain("reopen-after-seal");

    const { ended } = await runDrill(fixture, REOPEN, orElse(reopening, open));
    expect(ended.run).toMatchObject({ result: "resolved" });
    expect(await findings(fixture)).toEqual([]);
  });
});

/** The critical problems that `sealwatch status` lists, in its order. */
async function findings(fixture: DrillFixture): Promise<readonly string[]> {
  const [{ problems }] = JSON.parse(await fixture.terminal("status", "--json"));
  return problems
    .filter(({ severity }) => severity === "critical")
    .map(({ problem, node }) => `${problem} ${node ?? ""}`.trim());
}

async function standbyOf(cluster: OpenBaoCluster): Promise<OpenBaoNode> {
  const active = await cluster.activeNode();
  return cluster.nodes.find((node) => node !== active) ?? active;
}

/** OpenBao 2.7.2 sometimes exits when it is sealed. */
async function openNode(node: OpenBaoNode): Promise<void> {
  if (node.pid === undefined) await node.start();
  await node.unseal();
}

function textOf({ loaded: { run } }: StepContext): string {
  return run.status === "open" && run.phase.name === "manual" ? run.phase.text : "";
}

function andDone(work: () => Promise<void>): StepHandler {
  return async (moment) => {
    await work();
    await doneBy("alice")(moment);
  };
}

function orElse(script: Script, fallback: StepHandler): Script {
  return new Proxy(script, { get: (known, step: string) => known[step.replaceAll(/\[\d+\]/gu, "")] ?? fallback });
}
