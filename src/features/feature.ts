import type { Command } from "commander";
import type { RequestHandler } from "express";
import type { Action, Check } from "../actions/action.ts";
import type { ActionServices } from "../actions/services.ts";
import type { MetricsSection } from "../app/metric-sections.ts";
import type { MonitoringContext } from "../app/monitoring.ts";
import type { ViewStore } from "../app/view-store.ts";
import type { BackupWatch } from "../backup/watch.ts";
import type { ClusterExam } from "../cli/doctor/examine.ts";
import type { HelpTexts } from "../cli/help/command-help.ts";
import type { Cli } from "../cli/options.ts";
import type { Verdict } from "../cli/verdict.ts";
import type { ConfigProblem } from "../config/check-config.ts";
import type { FileCheckDependencies } from "../config/check-files.ts";
import type { Config } from "../config/schema.ts";
import type { ClusterConfig } from "../config/sections/cluster.ts";
import type { Evaluation } from "../diagnosis/evaluation/evaluation.ts";
import type { Problem } from "../diagnosis/evaluation/problem.ts";
import type { Fact } from "../diagnosis/facts/fact.ts";
import type { ExpiryList } from "../diagnosis/reports/expiry-list.ts";
import type { Collector, Family, FamilyDeclaration } from "../exporter/collector.ts";
import type { Clock } from "../lib/clock.ts";
import type { Logger } from "../lib/logger.ts";
import type { ExposedFamily } from "../lib/metrics/family.ts";
import type { ClusterSetting } from "../runbook-test/cluster-setting.ts";
import type { TestEnvironment } from "../runbook-test/environment/test-environment.ts";
import type { RecordStore } from "../runs/runner/ports.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import type { Grant } from "../vocabulary/kubernetes-role.ts";
import type { PolicyRule } from "../vocabulary/vault-policy.ts";
import type { Route } from "../web/server/routes.ts";
import type { SignIn } from "../web/sign-in/sign-in.ts";
import type { Sources } from "../web/sources.ts";

/*
 * A feature adds its own names to these interfaces with `declare module`. The core's types include them, so
 * `cluster.kmsKeys` and `state.facts.kmsKeys` are typed like the core's own.
 */

/** The schemas of further keys of `clusters[]`. */
export interface ClusterKeys {}
/** The schemas of further keys of `clusters[].clients`. */
export interface ClientsKeys {}
/** The schemas of further keys of `exporter`. */
export interface ExporterKeys {}
/** The schemas of further keys of `cluster` in a runbook test. */
export interface TestClusterKeys {}
/** The schemas of further kinds of change in a runbook test. */
export interface TestChangeKeys {}
/** The value of each further fact. */
export interface FeatureFacts {}
/** What facts read besides the nodes. */
export interface FeatureSources {}
/** What checks and actions use besides the cluster. */
export interface FeatureServices {}

export type Keys = {
  readonly cluster: ClusterKeys;
  readonly clients: ClientsKeys;
  readonly exporter: ExporterKeys;
  readonly testCluster: TestClusterKeys;
  readonly testChange: TestChangeKeys;
};

/**
 * What an optional subject adds to sealwatch. Every process loads this declaration, so it loads its other code with
 * `import()`, and only when that code is needed.
 */
export type Feature = {
  readonly keys?: { readonly [Section in keyof Keys]?: Partial<Keys[Section]> };
  /**
   * The feature has no problem and no metric unless one of these keys is set, so its alert rules are left out then. `*`
   * is any item of a list. Default: the rules are always there.
   */
  readonly enabledBy?: readonly string[];
  /** The parts of the configuration that are left out if they have an error, smallest first; `*` is any item. */
  readonly optionalParts?: readonly (readonly string[])[];
  /** Checks what the schemas cannot. It is called only if the configuration has one of the feature's keys. */
  readonly checkConfig?: (config: Config, dependencies: FileCheckDependencies) => Promise<readonly ConfigProblem[]>;

  readonly facts?: { readonly [Name in keyof FeatureFacts]?: Fact<FeatureFacts[Name]> };
  readonly problems?: readonly Problem[];
  /** The dates that only `sealwatch expiry` reads. Never throws. */
  readonly listExpiries?: (
    cluster: VaultCluster,
    config: ClusterConfig,
    clock: Clock,
  ) => Promise<Omit<ExpiryList, "cluster">>;

  readonly collectors?: readonly Collector[];
  /** Further metrics of the collector `problems`, which cost no request of their own. */
  readonly diagnosisMetrics?: {
    readonly families: readonly FamilyDeclaration[];
    readonly collect: (evaluation: Evaluation) => readonly Family[];
  };

  readonly checks?: readonly Check[];
  readonly actions?: readonly Action[];
  /** SAFETY: returns the services with `guarded` around each function that only an approved call may use. */
  readonly guardServices?: (
    services: FeatureServices,
    guarded: <Given extends unknown[], Result>(change: (...given: Given) => Promise<Result>) => typeof change,
  ) => FeatureServices | undefined;

  /** Adds commands and options, after the core has added its own. */
  readonly addCommands?: (program: Command, cli: Cli) => void;
  readonly help?: HelpTexts;
  /** They are served only if people can sign in. Each is opened at its first request. */
  readonly routes?: readonly (Route & {
    readonly open: (sources: Sources, signIn: SignIn) => Promise<RequestHandler>;
  })[];

  /** Further parts of `sealwatch policy`, each for a token of its own. */
  readonly policies?: readonly FeaturePolicy[];
  /** What the feature's facts need on this cluster beyond their own `policy`. */
  readonly diagnosisPolicy?: (cluster: Pick<ClusterConfig, "clients">) => readonly PolicyRule[];
  readonly kubernetesGrants?: (cluster: ClusterConfig, config: Config) => readonly Grant[];

  /** Connects the feature to a process. It opens no connection, and starts nothing. */
  readonly open?: (context: FeatureContext) => OpenFeature;
  readonly subsystem?: FeatureSubsystem;
  /** Loads what replaces `open` in a runbook test. */
  readonly loadSimulation?: () => Promise<Simulate>;
};

type FeaturePolicy = {
  readonly name: string;
  /** For the first line of the printed policy. */
  readonly purpose: string;
  /** Further lines of comment. */
  readonly notes?: readonly string[];
  readonly rules: (config: Config) => readonly PolicyRule[];
};

export type FeatureContext = {
  /** Call it at each use, because a reload may change it. */
  readonly config: () => Config;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
  /** A server polls again and again, so it need not wait for what a later poll can use. */
  readonly isServer: boolean;
};

/** One poll of the diagnosis. */
export type Poll = {
  readonly cluster: string;
  /** The name under which the store has this cluster's runs. */
  readonly storedName: string;
  readonly reader: "scrape" | "status" | "run";
  /** Throws if the store takes longer than this reader can wait. */
  readonly view: ViewStore;
};

export type OpenFeature = {
  readonly sources?: (poll: Poll) => FeatureSources;
  readonly services?: (records: RecordStore) => ActionServices;
  /** In the server, each replaces the declared collector of its name. A reload updates both lists in place. */
  readonly collectors?: (clusters: readonly VaultCluster[], backups: readonly BackupWatch[]) => readonly Collector[];
  readonly doctor?: {
    /** Appears in the report and in the JSON output: never rename it. */
    readonly rule: string;
    /** Runs before the cluster is polled. */
    readonly prepare?: (cluster: string) => Promise<void> | void;
    readonly evaluate: (exam: ClusterExam, cluster: VaultCluster) => Promise<readonly Verdict[]>;
  };
};

/** Work that the server does in the background, once the nodes are discovered. */
export type FeatureSubsystem = {
  readonly name: string;
  readonly metrics: MetricsSection;
  readonly isConfigured: (config: Config) => boolean;
  readonly open: (server: MonitoringContext) => Promise<RunningSubsystem>;
};

export type RunningSubsystem = {
  /** Starts and stops work to match the current configuration. */
  readonly follow: () => void;
  readonly families: () => readonly ExposedFamily[];
  readonly stop: () => Promise<void>;
};

/** `die` kills the simulated process, and never settles. */
export type Simulate = (
  setting: ClusterSetting,
  process: { readonly environment: TestEnvironment; readonly die: () => Promise<never> },
) => Simulation;

export type Simulation = { readonly sources?: () => FeatureSources; readonly services?: ActionServices };
