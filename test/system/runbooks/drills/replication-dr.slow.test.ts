import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import type { StatusReport } from "../../../../src/diagnosis/reports/status-report.ts";
import { describeWith, describeOnBoth } from "../../../support/real.ts";
import { abortedBy, answeredBy, runDrill, doneBy, fixedBy, type StepContext, type StepHandler } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { ACTIVATION, startEnterpriseProxy, type EnterpriseProxy } from "./enterprise-proxy.ts";
import { commandsOf, openShell, type OperatorShell } from "./operator-shell.ts";
import { pathOf, textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { problemsIn } from "./status-of.ts";

const PATIENCE_MS = 400_000;
const BROKEN = { alert: "VaultReplicationBroken", labels: { replication: "dr" } };
const UNTRIED = {
  cluster: "NOT TRIED ON VAULT ENTERPRISE: 1 community node, behind a proxy that answers as documented",
  begun: "the alert's card",
};
const UP_TO_THE_FENCE = {
  primary: answeredBy("alice", "lost for good"),
  loss: answeredBy("alice", "promote"),
  fence: answeredBy("alice", "it is fenced"),
};

describeOnBoth(["vault", "openbao", "openssl"], "replication-dr on a real cluster", (product) => {
  it(
    "without Vault Enterprise: it stops, and names rebuild-from-snapshot",
    async () => {
      await using fixture = await startDrill({ product, nodes: 1 });

      const carried = await runDrill(fixture, { command: "runbook replication-dr" }, {});

      expect(carried.ended.run).toMatchObject({
        result: "stopped",
        text: expect.stringMatching(/this is not Vault Enterprise.+rebuild-from-snapshot/u),
      });
      await endDrill(fixture, carried, {
        name: "replication-dr-without-enterprise",
        fault: "None: the server is not Vault Enterprise",
        cluster: "1 node, Shamir 2 of 3",
        begun: "/vault runbook",
        verified: "the run asks for nothing, and names rebuild-from-snapshot",
      });
    },
    PATIENCE_MS,
  );
});

describeWith(["vault", "openssl"], "replication-dr with the documented responses of Vault Enterprise", () => {
  describe("behind a proxy", () => {
    it(
      "a lost primary: the printed commands promote the secondary, and make the old primary its secondary",
      async () => {
        await using proxy = await startEnterpriseProxy("secondary cut off");
        await using old = await startEnterpriseProxy("primary cut off");
        await using fixture = await startBehind(proxy, old);
        const shell = await openShell(fixture);
        const run = async (...lines: readonly string[]) => {
          expect((await shell(lines.join(" && ").replaceAll("OLD_PRIMARY", old.address))).code).toBe(0);
        };
        await logIn(fixture);
        let ceremony: readonly string[] = [];
        const made: string[] = [];
        const withToken = async (moment: StepContext) => await run("DR_TOKEN=$(cat token)", ...commandsOf(moment));

        const carried = await runDrill(fixture, BROKEN, {
          ...UP_TO_THE_FENCE,
          operation: confirmed(async (moment) => {
            ceremony = commandsOf(moment);
            made.push(...(await holdCeremony(fixture, shell, ceremony)));
          }),
          promote: withToken,
          clients: confirmed(withToken),
          old: answeredBy("alice", "it runs, fenced"),
          demote: confirmed(async (moment) => await run(...commandsOf(moment))),
          rejoin: async (moment) => {
            const there = ceremony.map((command) => command.replace(proxy.address, old.address));
            made.push(...(await holdCeremony(fixture, shell, there)));
            await withToken(moment);
            proxy.role = "primary";
          },
        });

        expect(carried.ended.run).toMatchObject({
          status: "finished",
          result: "resolved",
          gates: [{ outcome: "agreed" }, { outcome: "agreed" }],
        });
        expect(proxy.accepted).toEqual(["secondary/promote", "primary/secondary-token"]);
        expect(old.accepted).toEqual([
          "primary/demote",
          "secondary/update-primary",
          "secondary/operation-token/delete",
        ]);
        const secrets = () => [...fixture.secrets(), ...made, ACTIVATION];
        await endDrill({ ...fixture, secrets }, carried, {
          ...UNTRIED,
          name: "replication-dr-failover",
          fault: "The proxy says that a DR secondary does not reach its primary, and people call the primary lost",
          verified:
            "the printed commands, run with Vault's program, brought promote, demote and update-primary to the proxies with valid tokens",
        });
      },
      PATIENCE_MS,
    );

    it(
      "a primary that was called lost comes back: the run stops before the promotion",
      async () => {
        await using proxy = await startEnterpriseProxy("secondary cut off");
        await using fixture = await startBehind(proxy);
        const comesBack = confirmed(async () => (proxy.role = "secondary"));

        const carried = await runDrill(fixture, BROKEN, { ...UP_TO_THE_FENCE, operation: comesBack });

        expect(carried.ended.run).toMatchObject({ result: "stopped", text: expect.stringContaining("Do not promote") });
        expect(pathOf(carried.ended)).not.toContain("promote");
        await endDrill(fixture, carried, {
          ...UNTRIED,
          name: "replication-dr-primary-returns",
          fault: "People call the primary lost and fenced; then the proxy says that the link is up again",
          verified: "the command that promotes was never shown",
        });
      },
      PATIENCE_MS,
    );

    it(
      "an aborted promotion: the old primary is not to be started, until a run finds that nothing was promoted",
      async () => {
        await using proxy = await startEnterpriseProxy("secondary cut off");
        const old = await startEnterpriseProxy("primary cut off");
        await old[Symbol.asyncDispose]();
        await using fixture = await startBehind(proxy);
        const statusOfOld = await configureOld(fixture, proxy, old);
        const fenced = { next: { problem: "replaced-primary", command: "" } };
        expect(await statusOfOld()).toMatchObject({ next: { step: "start" } });

        await runDrill(fixture, BROKEN, {
          ...UP_TO_THE_FENCE,
          operation: confirmed(async () => expect(await statusOfOld()).toMatchObject(fenced)),
          promote: abortedBy("alice", "the terminal hangs"),
        });
        expect(await statusOfOld()).toMatchObject(fenced);

        await runDrill(
          fixture,
          { command: "runbook replication-dr prod" },
          { primary: abortedBy("alice", "it is back") },
        );
        expect(await statusOfOld()).toMatchObject({ next: { step: "start" } });
      },
      PATIENCE_MS,
    );

    it(
      "a finished promotion: the old primary stays fenced until it is demoted",
      async () => {
        await using proxy = await startEnterpriseProxy("secondary cut off");
        await using old = await startEnterpriseProxy("primary cut off");
        await using fixture = await startBehind(proxy, old);
        const statusOfOld = await configureOld(fixture, proxy, old);

        await runDrill(fixture, BROKEN, {
          ...UP_TO_THE_FENCE,
          operation: doneBy("alice"),
          promote: fixedBy(async () => (proxy.role = "primary alone")),
          clients: doneBy("alice"),
          old: answeredBy("alice", "not now"),
        });
        expect(await statusOfOld()).toMatchObject({ next: { problem: "replaced-primary", command: "" } });

        old.role = "secondary cut off";
        expect(problemsIn(await statusOfOld())).not.toContain("replaced-primary");
      },
      PATIENCE_MS,
    );

    it(
      "a lagging secondary: no promotion is offered, and the run ends when it follows each write",
      async () => {
        await using proxy = await startEnterpriseProxy("secondary syncing");
        await using fixture = await startBehind(proxy);
        const lagging = { ...BROKEN, alert: "VaultReplicationLagging" };

        const carried = await runDrill(fixture, lagging, { catch_up: fixedBy(async () => (proxy.role = "secondary")) });

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        expect(textOf(carried.ended, "status")).toBe(
          "Replication secondary: not healthy (merkle-sync, WAL index 223, connected, lag 95 s).",
        );
        await endDrill(fixture, carried, {
          ...UNTRIED,
          name: "replication-dr-lagging",
          fault: "The proxy says that a DR secondary stays in merkle-sync",
          verified: "the run ended only after the proxy said stream-wals",
        });
      },
      PATIENCE_MS,
    );

    it(
      "a broken link: the run ends when the secondary reaches its primary again",
      async () => {
        await using proxy = await startEnterpriseProxy("secondary cut off");
        await using fixture = await startBehind(proxy);
        const shell = await openShell(fixture);
        const repairs: StepHandler = async (moment) => {
          expect((await shell(commandsOf(moment).join(" && "))).printed).toContain("transient_failure");
          proxy.role = "secondary";
        };

        const carried = await runDrill(fixture, BROKEN, {
          primary: answeredBy("alice", "it serves or can be repaired"),
          link: repairs,
        });

        expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
        await endDrill(fixture, carried, {
          ...UNTRIED,
          name: "replication-dr-broken-link",
          fault: "The proxy says that a DR secondary does not reach its primary, which still serves",
          verified: "the run ended only after the proxy said that the link is ready",
        });
      },
      PATIENCE_MS,
    );
  });
});

async function startBehind(proxy: EnterpriseProxy, other = proxy): Promise<DrillFixture> {
  return await startDrill(
    { product: "vault", nodes: 1, tls: false },
    {
      addresses: (cluster) => {
        for (const each of [proxy, other]) each.vault = cluster.node("vault-0").address;
        return { "vault-0": proxy.address };
      },
    },
  );
}

/** Configures the old primary as a second cluster. Returns the function that reads its `sealwatch status`. */
async function configureOld(fixture: DrillFixture, secondary: EnterpriseProxy, { address }: EnterpriseProxy) {
  secondary.primary = address;
  await fixture.configure({
    "clusters.1": { name: "old", nodes: [{ name: "old-0", address }], token: { env: "VAULT" } },
  });
  return async (): Promise<StatusReport> => {
    const reports = JSON.parse(await fixture.terminal("status", "--json")) as readonly StatusReport[];
    const report = reports.find(({ cluster }) => cluster === "old");
    if (report === undefined) throw new Error("the status lacks the old primary");
    return report;
  };
}

async function logIn({ directory, cluster }: DrillFixture): Promise<void> {
  await writeFile(join(directory, "operator", ".vault-token"), cluster.rootToken);
}

function confirmed(work: (moment: StepContext) => Promise<unknown>): StepHandler {
  return async (moment) => {
    await work(moment);
    await doneBy("alice")(moment);
  };
}

/** Runs the printed commands, and gives their secrets. Each line has a shell of its own, so a file keeps DR_TOKEN. */
async function holdCeremony({ cluster, directory }: DrillFixture, shell: OperatorShell, commands: readonly string[]) {
  const [start = "", share = "", decode = ""] = commands;
  const otp = /^OTP +(?<otp>\w{20,})/mu.exec((await shell(start)).printed)?.groups?.["otp"] ?? "none";
  let printed = "";
  for (const key of cluster.unsealKeys.slice(0, 2)) ({ printed } = await shell(share, key));
  const encoded = /^Encoded Token +(?<encoded>\S+)/mu.exec(printed)?.groups?.["encoded"] ?? "none";
  await writeFile(join(directory, "operator", "encoded"), `${encoded}\n`);
  const decoded = await shell(`{ ${decode.replace("=OTP", `=${otp}`)}; } < encoded && printf %s "$DR_TOKEN" > token`);
  expect(decoded.code).toBe(0);
  return [otp, encoded, await readFile(join(directory, "operator", "token"), "utf8")];
}
