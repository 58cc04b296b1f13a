import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { scratchPodGrants } from "../../../../src/features/restore-drill/pod/grants.ts";
import type { DrillResult } from "../../../../src/features/restore-drill/result.ts";
import { RestoreDrill } from "../../../../src/features/restore-drill/config.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../../src/lib/package/files.ts";
import { openBaoForTest } from "../../../support/openbao.ts";
import { startPostgresql } from "../../../support/postgresql.ts";
import { describeOnBoth, describeWith } from "../../../support/real.ts";
import { CONFIDENTIAL, startDrillSource, type DrillOptions, type DrillSource } from "../drill-source.ts";
import { snapshotExpiredLease, untilRevocationFails } from "../expired-lease.ts";
import { kubectlCommandIn, POLICIES, startPodSite, type PodSite } from "./drill-namespace.ts";

jest.setTimeout(600_000);

function failure({ passed, stages }: DrillResult): string {
  return passed ? "passed" : stages.flatMap(({ ok, name, text }) => (ok ? [] : `${name}: ${text}`)).join("\n");
}

describe("a restore drill in a Pod", () => {
  describeOnBoth(
    ["vault", "openbao", "openssl", "bwrap", "ip", "etcd", "kube-apiserver", "postgresql"],
    "with a transit seal and an expired lease",
    (product) => {
      it("cannot revoke the lease in the real database, which only the policy prevents", async () => {
        await using site = await startPodSite(product);
        await using kms = await openBaoForTest({ nodes: 1, namePrefix: "kms" });
        await using database = await startPostgresql();
        await using source = await startDrillSource(product, { kms });
        const userExists = await snapshotExpiredLease(source, database);
        site.kubelet.outside.add(database.port);
        const written = await site.settingsFor(source, kms);
        const drillOptions = {
          settings: { ...written, pod: { ...written.pod, image: site.image } },
          cluster: { product },
        };

        const result = await source.drill({ ...drillOptions, ...untilRevocationFails() });

        expect(failure(result)).toBe("passed");
        expect(result.stages.at(-1)?.text).toContain("The copy tried to revoke expired leases");
        expect(site.kubelet.connections).toContainEqual({ port: database.port, isForbidden: true });
        expect(await userExists()).toBe(true);
        expect([...(await site.objects()), ...(await readdir(source.scratch))]).toEqual([]);
        const shown = JSON.stringify([result, site.kubelet.started]);
        const secrets = [source.token, kms.rootToken, ...Object.values(CONFIDENTIAL), "database/creds", "<redacted"];
        expect(secrets.filter((secret) => shown.includes(secret))).toEqual([]);

        await source.drill({
          ...drillOptions,
          progress: (text) => text.startsWith("Fetching") && (site.kubelet.plugin = "ignores policies"),
          beforeComparing: async () => await waitFor("the revocation", async () => !(await userExists()) || undefined),
        });

        expect(await userExists()).toBe(false);
      });
    },
  );

  describeWith(["vault", "openssl", "bwrap", "ip", "etcd", "kube-apiserver", "kubectl"], "of Vault with Shamir", () => {
    const resources = new AsyncDisposableStack();
    let site: PodSite;
    let source: DrillSource;
    beforeAll(async () => {
      site = resources.use(await startPodSite("vault"));
      source = resources.use(await startDrillSource("vault"));
      await source.takeSnapshot("nightly.snap");
    });
    afterEach(() => void (site.kubelet.plugin = "rejects"));
    afterAll(async () => await resources.disposeAsync());

    type PodDrillOptions = DrillOptions & {
      readonly pod?: object;
      readonly atPrompt?: (command: string) => Promise<unknown>;
    };

    /** `atPrompt` is called when the drill first asks for key shares. Every drill must leave nothing behind. */
    async function drill({ pod, atPrompt, progress, ...options }: PodDrillOptions = {}): Promise<string> {
      const written = await site.settingsFor(source);
      let acting: Promise<unknown> | undefined;
      const outcome = await source
        .drill({
          ...options,
          settings: { ...written, pod: { ...written.pod, ...pod } },
          progress: (text) => {
            progress?.(text);
            const command = kubectlCommandIn(text);
            if (command !== undefined) acting ??= (atPrompt ?? unseal)(command);
          },
        })
        .then(failure, (error: Error) => error.message);
      await acting;
      expect([...(await site.objects()), ...site.kubelet.running()]).toEqual([]);
      return outcome;
    }

    async function unseal(command: string): Promise<void> {
      for (const share of source.cluster.unsealKeys.slice(0, 2)) await site.typeShare(command, share);
    }

    it.each([
      [{ image: "registry.example/typo:1" }, /does not start \("ImagePullBackOff/u],
      [{ image: "without-server" }, /has no `vault` or `bao` that runs/u],
      [{ env: [{ name: "A", secret: { name: "gone", key: "a" } }] }, /secret "gone" not found/u],
    ])("does not begin with %j", async (pod, expected) => {
      expect(await drill({ pod })).toMatch(expected);
    });

    it("waits for a policy that is applied late, and outlasts a restart of the API server", async () => {
      site.kubelet.plugin = "ignores policies";
      const before = site.kubelet.connections.length;
      const hasLeaked = async () => site.kubelet.connections.slice(before).find(({ isForbidden }) => isForbidden);
      const applied = waitFor("a leak", hasLeaked, { timeoutMs: 180_000 }).then(
        () => (site.kubelet.plugin = "rejects"),
      );
      const atPrompt = async (command: string): Promise<void> => {
        await site.api.kill();
        await site.api.start();
        await unseal(command);
      };

      expect(await drill({ atPrompt })).toBe("passed");
      await applied;
    });

    it("stops the copy when another policy opens its egress while it waits for key shares", async () => {
      const open = { metadata: { name: "open" }, spec: { podSelector: {}, egress: [{}] } };
      const atPrompt = async (): Promise<void> => {
        await site.api.admin("POST", POLICIES, open);
        await waitFor("the end of the copy", async () => site.kubelet.running().length === 0 || undefined);
        await site.api.admin("DELETE", `${POLICIES}/open`);
      };

      expect(await drill({ atPrompt })).toMatch(
        /^unseal: .*the NetworkPolicy open .* lets the copy reach more.*\ndestroy: .*may have revoked leases/u,
      );
    });

    it("removes everything when it is aborted during the proof", async () => {
      const abort = new AbortController();
      const progress = (text: string) => text.startsWith("Proving") && abort.abort();

      expect(await drill({ signal: abort.signal, progress })).toContain("was stopped; it has no result");
    });

    it.each(["pods/portforward", "pods/log", "pods/exec"])("names %s if its Role loses that", async (resource) => {
      const grants = scratchPodGrants({ restoreDrill: RestoreDrill.parse({ pod: site.pod }) });
      let taking: Promise<void> | undefined;
      const progress = (text: string): void => {
        if (text.startsWith("Starting the Pod"))
          taking = site.account.grant(grants.filter((each) => each.resource !== resource));
      };
      try {
        expect(await drill({ progress, atPrompt: async () => {} })).toContain(
          `of \`${resource}\` in namespace drills by a Role`,
        );
      } finally {
        await taking;
        await site.account.grant(grants);
      }
    });

    it("stops the copy after sealwatch is killed, and the next drill removes the rest", async () => {
      const config = join(source.directory, "sealwatch.yaml");
      const clusters = [{ ...source.settings, restoreDrill: await site.settingsFor(source) }];
      await writeFile(config, stringify({ store: { path: join(source.directory, "none.db") }, clusters }));
      const args = [join(packageRoot, "src/main.ts"), "drill", "restore", "--from=nightly", `--config=${config}`];
      const program = spawn(process.execPath, args, { env: {} });
      let said = "";
      program.stderr.on("data", (piece: Buffer) => (said += piece.toString()));
      await waitFor("the call for key shares", async () => kubectlCommandIn(said), { timeoutMs: 240_000 });

      program.kill("SIGKILL");
      await once(program, "close");

      const hasExited = async () => site.kubelet.running().length === 0 || undefined;
      await waitFor("the end of the copy", hasExited, { timeoutMs: 200_000, everyMs: 1000 });
      // The copy's Pod, its policy and that of the witness.
      expect(await site.objects()).toHaveLength(3);
      expect(await readdir(source.scratch)).toEqual([]);
      expect(await drill({ pod: { image: "without-server" } })).toContain("cannot start");
    });

    describe("whose snapshot is large, and whose only audit device writes to a folder of its own", () => {
      beforeAll(async () => {
        for (let at = 0; at < 40; at += 1)
          await source.write(`plain/${at}`, { a: randomBytes(500_000).toString("base64") });
        await source.write("sys/audit/file", {
          type: "file",
          options: { file_path: join(source.directory, "audit.log") },
        });
        for (const device of ["file-a", "file-b"]) await source.write(`sys/audit/${device}`, undefined, "DELETE");
        await source.takeSnapshot("second.snap");
      });

      it("names auditDirectories, and passes with the folder there", async () => {
        expect(await drill()).toContain("restoreDrill.pod.auditDirectories");
        expect(await drill({ pod: { auditDirectories: [source.directory] } })).toBe("passed");
      });
    });
  });
});
