import { splitNamespace, tablesOf } from "../../sandbox/vault/namespaces.ts";
import { takeRootTokenStep } from "../../sandbox/vault/root-token.ts";
import { errors } from "../../sandbox/vault/route.ts";
import { rotateKeyring } from "../../sandbox/vault/routes/keys.ts";
import { createControls, type Simulation } from "../../sandbox/vault/simulated-cluster.ts";
import { nodeOf, type SimulatedClusterState } from "../../sandbox/vault/state.ts";
import { commit, electNode, forgetShares, recoverMembers, removeMember } from "../../sandbox/vault/transitions.ts";
import { NODE_CHANGES, type CertificateKind, type Change, type OwnTokenSetting } from "../change.ts";
import { TOKENS, type Reply } from "./in-process-transport.ts";
import { FIRST_OWN_TOKEN } from "./read-access.ts";
import type { SimulatedSeals } from "./seals.ts";
import type { RepeatedError } from "./server-logs.ts";

/** How many entries a lagging node is behind: far more than `vault.caught-up` tolerates. */
const LAG = 1000;

/** Enough for nodes to reject each other's certificates. */
const CLOCK_BEHIND_MS = 40_000;

/**
 * Faults that the simulated Vault does not model: the index at which a lagging node stays, nodes that we cannot reach,
 * seal migrations, and audit devices.
 */
export type ExtraFaults = {
  readonly lagging: Map<string, number>;
  readonly isolated: Set<string>;
  readonly migrating: Set<string>;
  readonly certificates: Map<string, CertificateKind>;
  readonly errors: Map<string, RepeatedError>;
  readonly seals: SimulatedSeals;
  readonly audit: SimulatedAudit;
  ownToken?: OwnTokenSetting;
  otherRun?: Change["otherRun"];
  configuredId?: string;
  readonly snapshotClusterId: string | undefined;
};

export async function applyChange(simulation: Simulation, change: Change, extra: ExtraFaults): Promise<void> {
  for (const what of NODE_CHANGES)
    for (const name of change[what] ?? []) await changeNode(simulation, { what, name, extra });
  if (change.recover !== undefined) recoverMembers(simulation.state, change.recover, simulation.clock.now());
  for (const [name, version] of Object.entries(change.upgrade ?? {})) await upgradeNode(simulation, name, version);
  for (const [name, kind] of Object.entries(change.certificate ?? {}))
    extra.certificates.set(nodeOf(simulation.state, name).name, kind);
  for (const [name, type] of Object.entries(change.reseal ?? {})) await extra.seals.reseal(name, type);
  for (const [name, text] of Object.entries(change.logs ?? {}))
    extra.errors.set(nodeOf(simulation.state, name).name, { text, since: simulation.clock.now() });
  changeCredentials(simulation, change);
  changeServices(simulation, change, extra);
  changeTokens(simulation, change, extra);
  if (change.fail !== undefined) simulation.faults.failNext(change.fail.path, change.fail.with);
}

function changeTokens(simulation: Simulation, change: Change, extra: ExtraFaults): void {
  const { access } = simulation;
  if (change.rootToken !== undefined) takeRootTokenStep(simulation.state, access, change.rootToken);
  if (change.otherRun !== undefined) extra.otherRun = change.otherRun;
  if (change.clusterId !== undefined) extra.configuredId = change.clusterId;
  if (change.ownToken !== undefined) changeOwnToken(simulation, change.ownToken, extra);
  if (change.deny !== undefined) access.grant(TOKENS[change.deny], []);
}

function changeCredentials(simulation: Simulation, change: Change): void {
  if (change.ceremony !== undefined) holdCeremony(simulation, change.ceremony);
  if (change.database !== undefined) simulation.state.system.database = change.database;
  if (change.backend !== undefined) simulation.state.system.backend = change.backend;
  if (change.caller !== undefined) simulation.state.system.caller = change.caller;
  if (change.pki !== undefined) simulation.state.system.pki = change.pki;
  if (change.keyring !== undefined) rotateKeyring(simulation.state, simulation.clock.now());
}

function changeServices(simulation: Simulation, change: Change, extra: ExtraFaults): void {
  const { state } = simulation;
  if (change.storage !== undefined) createControls(simulation).setStorage(change.storage === "up");
  if (change.kms !== undefined) createControls(simulation).setKms(change.kms === "up");
  for (const method of [change.mount, change.unmount].filter((each) => each !== undefined)) {
    const { namespace, path } = splitNamespace(state, method);
    const tables = tablesOf(state, namespace);
    tables.authMethods = [
      ...tables.authMethods.filter((each) => each !== path),
      ...(method === change.mount ? [path] : []),
    ];
  }
  if (change.audit !== undefined) extra.audit.set(change.audit);
  if (change.auditMode !== undefined) simulation.state.system.auditMode = change.auditMode;
  if (change.leases !== undefined) state.leases = { ...state.leases, ...leasesOf(change.leases) };
  if (change.irrevocable !== undefined)
    state.leases = { ...state.leases, irrevocable: { database_1a2b3c4d: change.irrevocable } };
  if (change.replication !== undefined) state.replication = change.replication;
  if (change.slow !== undefined) createControls(simulation).setSlowness(change.slow);
}

function changeOwnToken({ access }: Simulation, change: OwnTokenSetting, extra: ExtraFaults): void {
  extra.ownToken = { ...extra.ownToken, ...change };
  if (extra.ownToken.oldRevoked === true) access.withdraw(FIRST_OWN_TOKEN);
  else access.grant(FIRST_OWN_TOKEN, []);
}

async function upgradeNode(simulation: Simulation, name: string, version: string): Promise<void> {
  const controls = createControls(simulation);
  await controls.stop(name);
  controls.setVersion(name, version);
  await controls.start(name);
}

function holdCeremony({ state: { system, settings } }: Simulation, what: NonNullable<Change["ceremony"]>): void {
  const { shares, threshold } = settings;
  const ceremony = { nonce: "of a rehearsal", shares, threshold };
  system.rootGeneration = what === "root token" ? ceremony : undefined;
  system.rekey = what === "key shares" ? ceremony : undefined;
}

type NodeChange = {
  readonly what: (typeof NODE_CHANGES)[number];
  readonly name: string;
  readonly extra: ExtraFaults;
};

// oxlint-disable-next-line complexity -- one case a change
async function changeNode(simulation: Simulation, { what, name, extra }: NodeChange): Promise<void> {
  const controls = createControls(simulation);
  const { state, clock } = simulation;
  const node = nodeOf(state, name);
  switch (what) {
    case "share":
      return controls.unsealShare(name, state.settings.unsealKeys[node.givenShares.size] ?? "");
    case "recover":
      await controls.stop(name);
      return await controls.start(name);
    case "startOver":
      return forgetShares(node);
    case "empty":
      await controls.stop(name);
      controls.removeData(name);
      return await controls.start(name);
    case "expel":
      return removeMember(state, node.raftNodeId, clock.now());
    case "migrate":
      extra.migrating.add(name);
      return controls.seal(name);
    case "isolate":
      return void extra.isolated.add(name);
    case "reconnect":
      return void extra.isolated.delete(name);
    case "sever":
    case "mend":
      return void (node.severed = what === "sever");
    case "lead":
      return electNode(state, node, clock.now());
    case "clockBehind":
      return void (node.clockBehindMs = CLOCK_BEHIND_MS);
    case "diskFull":
    case "cpuBusy":
      return void (node[what] = true);
    case "ease":
      return void Object.assign(node, { clockBehindMs: 0, diskFull: false, cpuBusy: false });
    case "join":
      return controls.rejoin(name);
    case "lag":
      extra.lagging.set(name, node.appliedIndex);
      return commit(state, LAG);
    case "restore":
      controls.restore(name, "own");
      return void (state.clusterId = extra.snapshotClusterId ?? state.clusterId);
    case "restoreOther":
      return controls.restore(name, "other");
    case "catchUp":
      return void extra.lagging.delete(name);
    default:
      return await controls[what](name);
  }
}

/** Vault serves these without writing to an audit device. */
const NOT_AUDITED = ["sys/health", "sys/seal-status", "sys/leader", "sys/init"];

/** `slow` is within the timeout of a check's read, and `very slow` is beyond it. */
const SLOW_MS = { slow: 1500, "very slow": 2500 };

/** HashiCorp Vault waits 10 s for a device to log the request, and 10 s for the response. */
const BESIDE_BLOCKED_MS = 20_000;
const BLOCKED = "file-b/";

type Condition = "works" | "slow" | "very slow" | "blocks" | "one blocks" | "fails";
type AuditedRequest = { readonly node: string; readonly path: string };

/** The condition of the leader's audit devices. */
type SimulatedAudit = {
  readonly set: (condition: Condition) => void;
  /** Applies the condition to a request. `respond` returns the reply that working devices would allow. */
  readonly around: (state: SimulatedClusterState, request: AuditedRequest, respond: () => Reply) => Reply;
};

export function createSimulatedAudit(): SimulatedAudit {
  let condition: Condition = "works";
  let works = Promise.withResolvers<void>();
  return {
    set: (next) => {
      condition = next;
      if (next !== "blocks" && next !== "one blocks") works.resolve();
      else works = Promise.withResolvers();
    },
    around: (state, request, respond) => {
      if (condition === "works" || !isAudited(state, request)) return respond();
      if (condition === "one blocks" && state.settings.product === "vault") return besideBlocked(state, respond);
      if (condition === "blocks" || condition === "one blocks") return { kind: "frozen", thawed: works.promise };
      if (condition === "slow" || condition === "very slow") return slowed(respond(), SLOW_MS[condition]);
      state.system.auditFailures += 1;
      return { kind: "answer", response: errors(500, "internal error"), fault: undefined };
    },
  };
}

function besideBlocked({ system }: SimulatedClusterState, respond: () => Reply): Reply {
  if (!system.auditDevices.includes(BLOCKED)) return respond();
  for (const path of system.auditDevices)
    system.auditWrites.set(path, (system.auditWrites.get(path) ?? 0) + Number(path !== BLOCKED));
  return slowed(respond(), BESIDE_BLOCKED_MS);
}

function slowed(reply: Reply, takesMs: number): Reply {
  return reply.kind === "answer" ? { ...reply, takesMs } : reply;
}

/**
 * A HashiCorp Vault standby forwards to the leader, whose devices then log; an OpenBao standby uses its own devices.
 */
function isAudited({ leader, settings, nodes }: SimulatedClusterState, { node, path }: AuditedRequest): boolean {
  const running = nodes.find(({ name }) => name === node)?.running === true;
  if (!running || NOT_AUDITED.includes(path) || leader === undefined) return false;
  return settings.product === "vault" || node === leader;
}

export function leasesOf(ids: readonly string[]) {
  return { total: ids.length, ids };
}
