import { symlink } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import type { ActionContext, Values } from "../../../src/actions/action.ts";
import { actions, checks } from "../../../src/actions/registry.ts";
import { systemClock } from "../../../src/app/system.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { renderPolicy } from "../../../src/vocabulary/vault-policy.ts";
import { createVaultCluster } from "../../../src/vault/create-cluster.ts";
import { runLine } from "../../system/acceptance/quick-start-shell.ts";
import { startRealFixture, type RealFixture } from "../../kubernetes/real-fixture.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

const NEEDS = ["kube-apiserver", "etcd", "kubectl", "vault", "openssl"] as const;
describeWith(NEEDS, "Kubernetes' checks and actions on real pods", () => defineTests(false));
describeWith(NEEDS, "Kubernetes' actions as printed commands", () => defineTests(true));

function defineTests(isManual: boolean): void {
  let fixture: RealFixture;
  let context: ActionContext;
  let standby: string;

  beforeAll(async () => {
    fixture = await startRealFixture("vault");
    const { cluster: servers, workload } = fixture;
    const TOKEN = await servers.createToken(renderPolicy(named(actions, "restart-pod").policy));
    const nodes = servers.nodes.map(({ name, address }) => ({ name, address }));
    const cluster = createVaultCluster(
      { name: "prod", product: "auto", nodes, tls: { caFile: servers.caFile }, token: { env: "TOKEN" } },
      { identityMemory: { load: () => undefined, save: () => {} }, env: { TOKEN } },
    );
    context = {
      cluster,
      clock: systemClock,
      signal: new AbortController().signal,
      services: { workload: () => workload },
    };
    const leader = (await servers.activeNode()).name;
    standby = leader === "vault-2" ? "vault-1" : "vault-2";
  });

  afterAll(async () => {
    await context.cluster.close();
    await fixture[Symbol.asyncDispose]();
  });

  const read = async (name: string, input: Values = {}) => await named(checks, name).read(context, input);
  const readUntil = async (name: string, input: Values, expected: Record<string, unknown>) =>
    await waitFor(`${name} as expected`, async () => {
      const result = await read(name, input);
      expect(result).toMatchObject(expected);
      return result;
    });
  const broken = async (name: string, input: Values = {}) =>
    (await named(actions, name).preconditions(context, input)).filter(({ ok }) => !ok).map(({ text }) => text);

  /** There is no kubelet, so `kubectl exec` runs here, with a pod's environment and without the person's token. */
  const runPrinted = async (command = "false"): Promise<string> => {
    const { api, cluster } = fixture;
    await using home = await temporaryDirectory();
    await symlink(requireBinary("vault"), join(home.path, "vault"));
    const { name, address } = command.includes(" exec ") ? await cluster.activeNode() : { name: "", address: "" };
    const kubectl = `kubectl() { if [ "$1 $5" = "exec ${name}" ]; then shift 6; VAULT_TOKEN= VAULT_ADDR=${address} "$@"; else ${requireBinary("kubectl")} "$@"; fi; }`;
    const env = {
      PATH: `${home.path}:/usr/bin:/bin`,
      HOME: home.path,
      KUBECONFIG: api.adminKubeconfig,
      VAULT_CACERT: cluster.caFile,
      VAULT_TOKEN: cluster.rootToken,
    };
    return await runLine(`${kubectl}; ${command}`, { cwd: home.path, env });
  };

  if (isManual)
    it("make a call to Vault inside the active pod", async () => {
      expect(
        await runPrinted(await actions.get("vault.rotate-keyring")?.manualCommand?.(context, { term: 1 })),
      ).toMatch(/Key Term\s+2/u);
    });

  /**
   * Waits for the preconditions, and makes the call. Expects the probe to report "not-done" before, and "done"
   * afterwards.
   */
  const carryOut = async (name: string, input: Values = {}): Promise<void> => {
    const action = named(actions, name);
    const probe = async () => (await action.probe(context, input, { at: 0 })).verdict;
    expect(await probe()).toBe("not-done");
    await waitFor(`the facts of ${name}`, async () => {
      expect(await broken(name, input)).toEqual([]);
      return isManual
        ? await runPrinted(await action.manualCommand?.(context, input))
        : await action.perform(context, input);
    });
    await waitFor(`the effect of ${name}`, async () => (await probe()) === "done" || undefined);
  };
  const podOf = async (node: string) => ({ node, uid: (await read("pod", { node }))["uid"] ?? "" });

  it("read a healthy cluster", async () => {
    const node = { node: standby };
    expect(await read("access")).toMatchObject({ reads: true, acts: true, namespace: "vault", stateful_set: "vault" });
    expect(await read("pod", node)).toMatchObject({
      found: true,
      ready: true,
      restarts: 0,
      image: fixture.pods.firstImage,
    });
    expect(await read("host", node)).toMatchObject({ known: true, ready: true, troubles: [] });
    expect(await read("disruption-budget", node)).toMatchObject({ allows: true, names: ["vault"] });
    expect(await read("volumes", node)).toMatchObject({ words: [`data-${standby}: Bound, 10Gi, use unknown`] });
    expect(await read("self-healing")).toMatchObject({ active: { length: 4 }, stopped: [], unconfigured: [] });
    expect(await read("stateful-set")).toMatchObject({
      replicas: 3,
      ready: 3,
      replicas_with_data: 3,
      names_with_data: ["vault-0", "vault-1", "vault-2"],
      tag: expect.stringMatching(/^\d+\.\d+\.\d+$/u),
      outdated_names: [],
      rolling: true,
      keeps_volumes: true,
      managers: ["Argo CD", "Flux", "an operator"],
    });
    expect(await read("logs", { ...node, pattern: "VAULT IS UNSEALED|no such words", lines: 1 })).toMatchObject({
      found: true,
      lines: [expect.stringContaining("core: vault is unsealed")],
    });
    expect(await read("logs", { ...node, previous: true })).toMatchObject({ found: false });
  });

  it("pause a rollout, refuse to resume it or to restart into another image, and resume it", async () => {
    await carryOut("pause-rollout");
    await fixture.pods.setImage("hashicorp/vault:99.0.0");
    expect(await read("stateful-set")).toMatchObject({ paused: true, tag: "99.0.0", outdated_names: { length: 3 } });
    expect(await broken("resume-rollout")).toEqual([expect.stringContaining("finish the upgrade first")]);
    expect(await broken("restart-pod", await podOf(standby))).toContainEqual(expect.stringContaining("is an upgrade"));
    await fixture.pods.setImage(fixture.pods.firstImage);
    await carryOut("resume-rollout");
  });

  it("restart a standby, and then neither a second node nor the same pod again", async () => {
    const leader = await podOf((await fixture.cluster.activeNode()).name);
    expect(await broken("restart-pod", leader)).toContainEqual(expect.stringContaining("restarts only a standby"));
    const pod = await podOf(standby);
    await carryOut("restart-pod", pod);
    await readUntil("pod", { node: standby }, { phase: "Running", ready: false });
    await readUntil("disruption-budget", { node: leader.node }, { allows: false });
    expect(await broken("restart-pod", { ...leader, leader: true })).toEqual([
      `3 voters, 2 healthy; while ${leader.node} is down, 1 healthy, 2 needed`,
      "the PodDisruptionBudget vault forbids the eviction (ready pods: 2, needed: 2)",
    ]);
    expect(await broken("restart-pod", pod)).toEqual([expect.stringContaining("was replaced")]);
    await expect(named(actions, "restart-pod").perform(context, pod)).rejects.toMatchObject({ reason: "refused" });
  });

  it("report a killed server, and a host under pressure", async () => {
    const node = { node: standby };
    await waitFor("its server", async () => fixture.cluster.node(standby).pid);
    await fixture.pods.hold(standby, "until a new claim");
    await fixture.pods.setHostConditions(standby, { DiskPressure: "True" });
    await readUntil("pod", node, { ready: false, last_exit: expect.stringContaining("code 137") });
    await readUntil("events", node, { reasons: expect.arrayContaining(["BackOff"]) });
    expect(await read("logs", { ...node, previous: true })).toMatchObject({ found: true });
    expect(await read("host", node)).toMatchObject({ ready: true, troubles: ["DiskPressure"] });
  });

  it("delete the volume of a node only after raft has let it go", async () => {
    const claim = { node: standby, uid: (await read("volumes", { node: standby }))["data_uid"] ?? "" };
    expect(await broken("delete-volume", claim)).toEqual([`${standby} is a member of raft: remove it first`]);
    await expect(named(actions, "delete-volume").perform(context, claim)).rejects.toMatchObject({ reason: "refused" });
    const { cluster } = fixture;
    await cluster.call(await cluster.activeNode(), "POST", "sys/storage/raft/remove-peer", { server_id: standby });
    await carryOut("delete-volume", claim);
    await carryOut("restart-pod", await podOf(standby));
    await readUntil(
      "volumes",
      { node: standby },
      { data_uid: expect.not.stringMatching(`^(${claim.uid as string}|)$`) },
    );
  });

  it("stop self-healing, scale to 0 and up again, and restore it, in no other order", async () => {
    expect(await broken("scale-to-zero")).toEqual([expect.stringContaining("stop self-healing first")]);
    await carryOut("stop-self-healing");
    await carryOut("scale-to-zero");
    expect(fixture.cluster.nodes.map(({ pid }) => pid)).toEqual([undefined, undefined, undefined]);
    expect(await broken("restore-self-healing")).toEqual([expect.stringContaining("scale it up first")]);
    expect(await broken("scale-up", { replicas: 1 })).toEqual([expect.stringContaining("an election needs 2")]);
    await carryOut("scale-up", { replicas: 3 });
    await carryOut("restore-self-healing");
    await readUntil("stateful-set", {}, { pods: 3 });
  });
}

function named<T>(all: ReadonlyMap<string, T>, name: string): T {
  const found = all.get(`kubernetes.${name}`);
  if (found === undefined) throw new Error(`there is no kubernetes.${name}`);
  return found;
}
