import { createHash } from "node:crypto";
import type { Clock } from "../../lib/clock.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { handleRoute, handleRequest } from "../../sandbox/vault/handle-request.ts";
import { setNamespace } from "../../sandbox/vault/namespaces.ts";
import { createFaults, type SimulatedRequest } from "../../sandbox/vault/node-server.ts";
import { errors, type Route } from "../../sandbox/vault/route.ts";
import type { Simulation } from "../../sandbox/vault/simulated-cluster.ts";
import { createState, nodeOf } from "../../sandbox/vault/state.ts";
import { createTokenAccess } from "../../sandbox/vault/token-access.ts";
import { settle } from "../../sandbox/vault/transitions.ts";
import type { CertificateKind, Change, OwnTokenSetting } from "../change.ts";
import { nodeNames } from "../test-file.ts";
import type { ClusterSetting } from "../cluster-setting.ts";
import { applyChange, createSimulatedAudit, leasesOf, type ExtraFaults } from "./faults.ts";
import type { Reply } from "./in-process-transport.ts";
import { createTestKubernetes, type TestKubernetes } from "./kubernetes.ts";
import { createSimulatedSeals } from "./seals.ts";
import { simulatedTokens } from "./services.ts";

type InProcessNode = { readonly name: string; readonly address: string; readonly raftNodeId: string };

/** The cluster after a test: its leader (or `none`), and the sorted names of its members and its sealed nodes. */
export type FinalClusterState = {
  readonly leader: string;
  readonly members: readonly string[];
  readonly sealed: readonly string[];
};

/** A simulated cluster inside this process, without sockets and on virtual time. */
export type InProcessCluster = {
  readonly nodes: readonly InProcessNode[];
  /** `route` overrides the simulated Vault's own handler. */
  readonly request: (node: string, request: SimulatedRequest, route?: Route) => Reply;
  readonly change: (change: Change) => Promise<void>;
  /** Whether sealwatch can connect to this address. */
  readonly connects: (address: string) => boolean;
  /** Replaces the token's permissions with these rules. */
  readonly permit: (token: string, rules: readonly PolicyRule[]) => void;
  readonly certificateOf: (node: string) => CertificateKind;
  /** The changes so far, oldest first. The features simulate theirs from this list. */
  readonly changes: readonly Change[];
  readonly loggedErrors: ExtraFaults["errors"];
  readonly kubernetes: TestKubernetes | undefined;
  readonly ownToken: () => OwnTokenSetting;
  readonly otherRun: () => ExtraFaults["otherRun"];
  readonly configuredId: () => string | undefined;
  readonly now: () => FinalClusterState;
  /** The actual state, whatever the nodes report. `now` brings it up to date. */
  readonly state: Simulation["state"];
};

/** The test's `faults` are not applied yet. */
export function createInProcessCluster(setting: ClusterSetting, clock: Clock): InProcessCluster {
  const simulation = createTestSimulation(setting, clock);
  const { state } = simulation;
  const extra: ExtraFaults = {
    lagging: new Map(),
    isolated: new Set(),
    migrating: new Set(),
    certificates: new Map(),
    seals: createSimulatedSeals(simulation),
    audit: createSimulatedAudit(),
    errors: new Map(),
    snapshotClusterId: setting.snapshotClusterId,
  };
  const changes: Change[] = [];
  const kubernetes = setting.kubernetes && createTestKubernetes(setting.kubernetes, simulation);
  const present = (): void => {
    settle(state, clock.now());
    extra.seals.settle();
    for (const [name, index] of extra.lagging) nodeOf(state, name).appliedIndex = index;
  };
  return {
    nodes: configuredNodes(simulation, setting),
    request: (name, request, route) =>
      extra.isolated.has(name)
        ? { kind: "refused" }
        : extra.audit.around(simulation.state, { node: name, path: request.path }, () =>
            extra.seals.around(
              name,
              request.path,
              withSealFaults(reply(simulation, name, { request, route, present }), name, { extra, setting }),
            ),
          ),
    change: async (change) => {
      changes.push(change);
      await applyChange(simulation, change, extra);
      if (change.kubernetes !== undefined) await kubernetes?.change(change.kubernetes);
      present();
    },
    connects: (address) =>
      state.nodes.some(
        ({ name, clusterAddress, running, severed }) =>
          clusterAddress === address && running && !severed && !extra.isolated.has(name),
      ),
    certificateOf: (name) => extra.certificates.get(name) ?? "good",
    state,
    kubernetes,
    changes,
    loggedErrors: extra.errors,
    ownToken: () => extra.ownToken ?? {},
    otherRun: () => extra.otherRun,
    configuredId: () => extra.configuredId,
    permit: simulation.access.grant,
    now: () => {
      present();
      return finalStateOf(state);
    },
  };
}

function finalStateOf({ leader, members, nodes }: Simulation["state"]): FinalClusterState {
  return {
    leader: leader ?? "none",
    members: members.map(({ raftNodeId }) => raftNodeId).sort(),
    sealed: nodes.flatMap(({ name, sealed }) => (sealed ? [name] : [])).sort(),
  };
}

function configuredNodes({ state }: Simulation, setting: ClusterSetting): readonly InProcessNode[] {
  return state.nodes
    .filter(({ name }) => setting.unconfigured?.includes(name) !== true)
    .map(({ name, address, raftNodeId }) => ({
      name,
      address,
      raftNodeId: hasOtherRaftId(setting, name) ? `${name}-of-old` : raftNodeId,
    }));
}

function createTestSimulation(setting: ClusterSetting, clock: Clock): Simulation {
  const { storage = "raft", seal = "shamir", shares = 5, threshold = 3, name = "prod", product = "openbao" } = setting;
  const state = createState(
    {
      clock,
      newId: createRepeatableIds(),
      names: nodeNames(setting),
      storage,
      nonVoters: setting.nonVoters,
      product,
      sealType: seal,
      shares,
      threshold,
      ...timesOf(setting),
    },
    clock.now(),
  );
  for (const node of state.nodes) {
    const host = `${node.name}.${name}.example`;
    node.address = `https://${host}:8200`;
    node.clusterAddress = setting.unmatched?.includes(node.name) === true ? "192.0.2.1:8201" : `${host}:8201`;
  }
  const { leases = [], namespaces = {} } = setting;
  for (const [path, to] of Object.entries(namespaces)) setNamespace(state, path, to);
  state.leases = { irrevocable: {}, ...leasesOf(leases) };
  settle(state, clock.now());
  const access = createTokenAccess("nobody has it");
  for (const token of simulatedTokens(setting)) access.grant(token, []);
  return {
    state,
    clock,
    access,
    faults: createFaults(),
    calls: [],
    servers: new Map(),
    thawed: new Map(),
    latencyMs: 0,
  };
}

/** Gives the same UUIDs in every execution, because they show in a run's texts. */
function createRepeatableIds(): () => string {
  let count = 0;
  return () =>
    createHash("sha256")
      .update(String(++count))
      .digest("hex")
      .replace(/^(.{8})(.{4}).(.{3}).(.{3})(.{12}).*/u, "$1-$2-4$3-8$4-$5");
}

function timesOf({ version, electionTakes, votesAfter }: ClusterSetting) {
  return {
    ...(version === undefined ? {} : { version }),
    ...(electionTakes === undefined ? {} : { electionMs: electionTakes }),
    ...(votesAfter === undefined ? {} : { stabilizationMs: votesAfter }),
  };
}

function hasOtherRaftId({ unmatched = [], renamed = [] }: ClusterSetting, name: string): boolean {
  return unmatched.includes(name) || renamed.includes(name);
}

type NodeRequest = {
  readonly request: SimulatedRequest;
  readonly route: Route | undefined;
  readonly present: () => void;
};

function reply(
  { state, access, faults, thawed, clock }: Simulation,
  name: string,
  { request, route, present }: NodeRequest,
): Reply {
  const node = nodeOf(state, name);
  const held = thawed.get(name);
  if (held !== undefined) return { kind: "frozen", thawed: held.promise };
  if (!node.running) return { kind: "refused" };
  const fault = faults.take(request.path);
  present();
  if (fault === "drop-before" || fault === "500")
    return { kind: "answer", response: errors(500, "internal error"), fault };
  const context = { ...request, state, node, access, now: clock.now() };
  const response =
    route === undefined
      ? handleRequest(request.method, request.path, context)
      : handleRoute([route], request.method, request.path, context);
  present();
  return { kind: "answer", response, fault };
}

type SealFaults = { readonly extra: ExtraFaults; readonly setting: ClusterSetting };

/** Adds what the simulated Vault does not model: a seal migration, and the seal type that old servers report. */
function withSealFaults(
  given: Reply,
  name: string,
  { extra: { migrating }, setting: { sealSays } }: SealFaults,
): Reply {
  if (given.kind !== "answer") return given;
  const { body } = given.response;
  if (typeof body !== "object" || body === null || !("migration" in body && "sealed" in body)) return given;
  if (body.sealed !== true) migrating.delete(name);
  const extra = { migration: migrating.has(name), ...(sealSays === undefined ? {} : { type: sealSays }) };
  return { ...given, response: { ...given.response, body: { ...body, ...extra } } };
}
