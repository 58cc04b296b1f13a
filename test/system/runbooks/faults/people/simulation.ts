import { actionPolicies, readingPolicyFor } from "../../../../../src/actions/policy.ts";
import { registryFor } from "../../../../../src/actions/registry.ts";
import { loadWithShipped } from "../../../../../src/app/load-settings.ts";
import { buildStatusView, type ClusterStatusView } from "../../../../../src/diagnosis/views/status-view.ts";
import { builtinRunbooks } from "../../../../../src/runbook/catalog/layout.ts";
import type { CatalogEntry } from "../../../../../src/runbook/catalog/load.ts";
import { simulatedHostActions } from "../../../../../src/runbook-test/environment/host-calls.ts";
import { TOKENS } from "../../../../../src/runbook-test/environment/in-process-transport.ts";
import { createInstance, type Instance } from "../../../../../src/runbook-test/environment/instance.ts";
import { settle, whileTimePasses } from "../../../../../src/runbook-test/environment/settle.ts";
import {
  createTestEnvironment,
  type TestEnvironment,
} from "../../../../../src/runbook-test/environment/test-environment.ts";
import type { PreparedTest } from "../../../../../src/runbook-test/test-file.ts";
import { createUsers, getUser } from "../../../../../src/runbook-test/users.ts";
import type { FinishedRun, OpenRun } from "../../../../../src/runs/engine/run.ts";
import { compileProgram } from "../../../../../src/runs/runner/compile-program.ts";
import type { LoadedRun, RunResponse } from "../../../../../src/runs/runner/ports.ts";
import { siteOf } from "../../../../../src/vocabulary/site.ts";
import { mergePolicy, type PolicyRule } from "../../../../../src/vocabulary/vault-policy.ts";
import { Hosts, SITE } from "./hosts.ts";
import { CALLS, CLUSTER, HOST_CALLS, INPUTS, type BaseScenario } from "./scenarios.ts";

export const USERS = createUsers({});

/** The shipped runbooks, compiled once. */
export type Shipped = Pick<PreparedTest, "compile"> & { readonly catalog: ReadonlyMap<string, CatalogEntry> };

const registry = registryFor([]);
const actions = new Map([...registry.actions, ...simulatedHostActions(CALLS, HOST_CALLS)]);

export async function loadShipped(change = (entry: CatalogEntry) => entry): Promise<Shipped> {
  const { runbooks } = await loadWithShipped({ directory: builtinRunbooks, declarations: registry });
  const programs = new Map<string, ReturnType<Shipped["compile"]>>();
  return {
    catalog: new Map([...runbooks].map(([id, entry]) => [id, change(entry)])),
    compile: (runbook, included) =>
      programs.getOrInsertComputed(runbook.id, () => compileProgram(runbook, included, registry, actions)),
  };
}

/** One sealwatch beside a simulated cluster, on virtual time. Any runbook can be started, and several may be open. */
export class Simulation {
  readonly environment: TestEnvironment;
  readonly prepared: PreparedTest;
  readonly hosts: Hosts;
  /** The runs, in the order of their start. */
  readonly runs = new Map<string, LoadedRun>();
  /** Called whenever the cluster or a run may have changed. */
  onChange = (): void => {};
  readonly #instance: Instance;
  #events = 0;

  static async open({ cluster }: BaseScenario, { catalog, compile }: Shipped): Promise<Simulation> {
    const prepared = {
      ...registry,
      actions,
      compile,
      entry: catalog.get("first-look"),
      setting: { ...CLUSTER, ...(cluster?.kubernetes === undefined && SITE), ...cluster },
      test: { changes: [] },
      own: { calls: CALLS, exec: [] },
      answers: [],
    } as unknown as PreparedTest;
    const environment = await createTestEnvironment(prepared, undefined);
    const sources = { ...registry, runbooks: [...catalog.values()].map(({ runbook }) => runbook) };
    policies ??= [readingPolicyFor(sources), mergePolicy(actionPolicies(sources).flatMap(({ rules }) => rules))];
    environment.cluster.permit(TOKENS.reading, policies[0]);
    environment.cluster.permit(TOKENS.actions, policies[1]);
    return new Simulation(prepared, environment, createInstance({ environment, prepared, number: 1, catalog }));
  }

  constructor(prepared: PreparedTest, environment: TestEnvironment, instance: Instance) {
    this.prepared = prepared;
    this.environment = environment;
    this.hosts = new Hosts(environment.cluster);
    this.#instance = instance;
    void instance.service.begin();
  }

  get now(): number {
    return this.environment.time.clock.now();
  }

  get open(): readonly OpenRun[] {
    return [...this.runs.values()].flatMap(({ run }) => (run.status === "open" ? run : []));
  }

  run(id: string): OpenRun | FinishedRun | undefined {
    return this.runs.get(id)?.run;
  }

  async start(runbook: string, by: string, given: Readonly<Record<string, string>> = {}): Promise<RunResponse> {
    const inputs = { cluster: "prod", ...INPUTS[runbook], ...given };
    const request = { runbook, inputs, by: getUser(USERS, by), origin: { surface: "slack" as const } };
    const response = await this.#await(this.#instance.service.start(request));
    if (response.ok) await this.#load(response.runId);
    await this.wait(0);
    return response;
  }

  async request(runId: string, by: string, request: object): Promise<RunResponse> {
    const response = await this.#await(
      this.#instance.service.request({ ...request, runId, by: getUser(USERS, by) } as never),
    );
    await this.wait(0);
    return response;
  }

  async status(): Promise<ClusterStatusView> {
    const evaluation = await this.#await(this.#instance.diagnose());
    await this.wait(0);
    const { setting } = this.prepared;
    const kubernetes = this.environment.cluster.kubernetes?.workload.settings;
    const site = siteOf(setting, { nodes: evaluation.nodes, entry: evaluation.topology.entry, kubernetes });
    return buildStatusView({ ...evaluation, site });
  }

  /** Lets this much time pass, or less if the condition is met. Returns whether it was. */
  async wait(milliseconds: number, until = (): boolean => false): Promise<boolean> {
    const { time, events } = this.environment;
    const end = this.now + milliseconds;
    time.timers.after(milliseconds, () => {});
    do {
      await settle(this.environment, this.#instance);
      await this.hosts.update();
      if (events.length > this.#events) for (const { id } of this.open) await this.#load(id);
      this.#events = events.length;
      this.onChange();
      if (until()) return true;
    } while (time.jump(end));
    return false;
  }

  close(): void {
    this.#instance.end();
    this.environment.store.close();
  }

  async #load(id: string): Promise<void> {
    this.runs.set(id, (await this.#instance.service.get(id)) as LoadedRun);
  }

  async #await<T>(work: Promise<T>): Promise<T> {
    return await whileTimePasses(work, this.environment, this.#instance);
  }
}

let policies: readonly [PolicyRule[], PolicyRule[]] | undefined;
