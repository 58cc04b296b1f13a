import { once } from "node:events";
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { connect } from "node:tls";
import { describe, expect, it, jest } from "@jest/globals";
import type { Certificate } from "../../../../src/demo/openbao/certificates.ts";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { showOldCertificate } from "../../outages/old-certificate.ts";
import { createDatedAuthority } from "../../../vault/dated-authority.ts";
import { runDrill, doneBy, inSequence, type StepContext, type StepHandler } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { commandsOf, openShell, type OperatorShell } from "./operator-shell.ts";
import { textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";
import { standbysOf } from "./inspect.ts";
import { waitForProgress } from "./wait-for-progress.ts";

jest.setTimeout(300_000);

const day = (days: number): Date => new Date(Date.now() + days * 86_400_000);

describeOnBoth(["vault", "openbao", "openssl"], "certificate-expiry on a real cluster", (product) => {
  it("with expired certificates on every node: sealwatch trusts no response, and sees each node read the file that was renewed long ago", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const before = await processesOf(cluster);
    for (const node of cluster.nodes) await showOldCertificate(cluster, node, -1);
    // A new process has no connection from the time when the certificates were good.
    await (
      await fixture.stopApp()
    )();
    const shell = await openShell(fixture);
    const reloads = cluster.nodes.map((node): StepHandler => async (moment) => {
      await waitForProgress(moment, `\`${node.name}\` still serves the old certificate.`);
      await sighup(shell, moment, node);
    });

    const carried = await runDrill(
      fixture,
      { alert: "VaultCertificateEnded", labels: { vault_node: "vault-0" } },
      {
        prepare: async (moment) => {
          expect(JSON.stringify(moment.loaded.run)).toContain("vault-1: 127.0.0.1, localhost, vault-1; signed by prod");
          const printed = await checkFiles(shell, moment, filesOf(cluster, cluster.node("vault-0")));
          expect(printed).toMatch(/DNS:vault-0.*: OK.*the key fits/su);
          await doneBy("alice")(moment);
        },
        "each.reload": inSequence(...reloads),
      },
    );

    expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
    expect(textOf(carried.ended, "shown").match(/: expired /gu)).toHaveLength(3);
    await expectRenewed(cluster, before);
    await endDrill(fixture, carried, {
      name: "certificate-expiry-ended",
      fault: "the certificates of all nodes have ended; new files are on their disks, and no node has read them",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "alert VaultCertificateEnded",
      verified: "each node passes a verifying handshake, is the same process as before, and the same node leads",
    });
  });

  describe("with wrong turns", () => {
    it("a key that does not fit, another name, another authority, half a chain and a lost name each keep the run at the standby", async () => {
      await using fixture = await startDrill({ product, nodes: 3 });
      const { cluster } = fixture;
      const [leader, [standby], before] = [
        await cluster.activeNode(),
        await standbysOf(cluster),
        await processesOf(cluster),
      ];
      for (const node of [leader, standby]) await showOldCertificate(cluster, node, 2);
      const { good, wrong } = await issueFor(fixture, standby);
      const shell = await openShell(fixture);
      const install = async (moment: StepContext, { certFile, keyFile }: Certificate): Promise<void> => {
        await copyFile(certFile, filesOf(cluster, standby).certFile);
        await copyFile(keyFile, filesOf(cluster, standby).keyFile);
        await sighup(shell, moment, standby);
      };
      const unfit = { ...good, keyFile: wrong.name.keyFile };
      const wrongTurns: StepHandler = async (moment) => {
        await install(moment, unfit);
        await waitFor(
          "the refusal",
          async () => (await standby.log()).includes("does not match public key") || undefined,
        );
        await waitForProgress(moment, "still serves the old certificate");
        await install(moment, wrong.name);
        await waitForProgress(moment, "not for the name by which sealwatch knows the node");
        await install(moment, wrong.authority);
        await waitForProgress(moment, "signed by dated CA foreign");
        await install(moment, wrong.chain);
        await waitForProgress(moment, "signed by intermediate");
        await install(moment, wrong.fewer);
        await waitForProgress(moment, "The new certificate lacks localhost.");
        await install(moment, good);
      };

      const carried = await runDrill(
        fixture,
        { alert: "VaultCertificateEndsInDays", labels: { vault_node: leader.name } },
        {
          prepare: async (moment) => {
            expect(await checkFiles(shell, moment, good)).toMatch(/: OK.*the key fits/su);
            expect(await checkFiles(shell, moment, unfit)).not.toContain("the key fits");
            for (const files of [wrong.authority, wrong.chain])
              expect(await checkFiles(shell, moment, files)).toContain("verification failed");
            await doneBy("alice")(moment);
          },
          "each.reload": inSequence(wrongTurns, async (moment) => await sighup(shell, moment, leader)),
        },
      );

      expect(carried.ended.run).toMatchObject({ status: "finished", result: "resolved" });
      expect(textOf(carried.ended, "shown")).toContain(`${leader.name} (active): expires in`);
      await expectRenewed(cluster, before);
      await endDrill(fixture, carried, {
        name: "certificate-expiry-wrong-turns",
        fault:
          "the certificates of the leader and a standby end in two days; the standby first gets a key that does not fit, then another name, another authority, half a chain, and one name too few",
        cluster: "3 nodes, Shamir 2 of 3",
        begun: "alert VaultCertificateEndsInDays",
        verified: "each node passes a verifying handshake, is the same process as before, and the same node leads",
      });
    });
  });
});

function filesOf({ caFile }: OpenBaoCluster, { name }: OpenBaoNode): Certificate {
  return { certFile: join(dirname(caFile), `${name}.pem`), keyFile: join(dirname(caFile), `${name}.key`) };
}

/** A good certificate comes through an intermediate authority, so that it needs its chain. */
async function issueFor({ cluster, directory }: DrillFixture, { name }: OpenBaoNode) {
  const foreign = await createDatedAuthority(join(directory, "foreign"));
  const root = { certFile: cluster.caFile, keyFile: join(dirname(cluster.caFile), "ca.key") };
  const usual = { from: day(-1), until: day(2), names: `IP:127.0.0.1,DNS:localhost,DNS:${name}` };
  const by = await foreign.issue({ ...usual, name: "intermediate", names: "", by: root });
  const good = await foreign.issue({ ...usual, name: "good", by });
  const chain = { ...good, certFile: join(directory, "half-chain.pem") };
  await writeFile(chain.certFile, (await readFile(good.certFile, "utf8")).split(/(?=-----BEGIN)/u)[0] ?? "");
  const wrong = {
    name: await foreign.issue({ ...usual, name: "other", names: "DNS:other.example", by }),
    fewer: await foreign.issue({ ...usual, name: "fewer", names: `IP:127.0.0.1,DNS:${name}`, by }),
    authority: await foreign.issue({ ...usual, name: "stranger" }),
    chain,
  };
  return { good, wrong };
}

/** Runs the commands of the step `prepare` on these files, and gives what they printed. */
async function checkFiles(
  shell: OperatorShell,
  moment: StepContext,
  { certFile, keyFile }: Certificate,
): Promise<string> {
  const { caFile } = moment.fixture.cluster;
  let printed = "";
  for (const command of commandsOf(moment)) {
    const line = command.replaceAll("CERT_FILE", certFile).replace("KEY_FILE", keyFile).replace("CA_FILE", caFile);
    printed += (await shell(line)).printed;
  }
  return printed;
}

/** Runs the printed commands that reload a certificate, and expects them to be for this node. */
async function sighup(shell: OperatorShell, moment: StepContext, { pid, address }: OpenBaoNode): Promise<void> {
  const [kill = "", show = ""] = commandsOf(moment);
  expect(show).toContain(new URL(address).host);
  expect((await shell(show)).printed).toContain("notAfter=");
  expect(await shell(kill.replace("SERVER_PID", String(pid)))).toMatchObject({ code: 0 });
}

async function processesOf(cluster: OpenBaoCluster) {
  return { pids: cluster.nodes.map(({ pid }) => pid), leader: (await cluster.activeNode()).name };
}

async function expectRenewed(cluster: OpenBaoCluster, before: Awaited<ReturnType<typeof processesOf>>): Promise<void> {
  const ca = await readFile(cluster.caFile);
  for (const { address } of cluster.nodes) {
    const socket = connect({ host: "127.0.0.1", port: Number(new URL(address).port), ca });
    await once(socket, "secureConnect");
    socket.destroy();
  }
  expect(await processesOf(cluster)).toEqual(before);
}
