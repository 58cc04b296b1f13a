import type { StatusReport } from "../../../src/diagnosis/reports/status-report.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { fill } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { call } from "../../cli/captured-io.ts";
import type { Balancing } from "../../support/haproxy.ts";
import { startProgram } from "../../support/program/start-program.ts";

export type Address = { readonly name: string; readonly address: string };

export type Shape = {
  readonly nodes: 1 | 3 | 5;
  readonly nonVoters?: number;
  readonly storage?: "postgresql" | "consul" | "file";
  readonly tls?: boolean;
};

/** A real or a simulated cluster, of which vault-0 leads. */
export type Deployment = AsyncDisposable & {
  readonly nodes: readonly Address[];
  readonly caFile?: string;
  readonly tokenFor: (policy: string) => Promise<string>;
  readonly seal: (name: string) => unknown;
  readonly unseal: (name: string) => unknown;
  readonly stop: (name: string) => unknown;
  readonly setStorage: (state: "up" | "down" | "slow") => unknown;
  readonly balance: (balancing: Balancing) => Promise<AsyncDisposable & { address: string; stop: () => unknown }>;
};

/** Problems to ignore, because any test cluster with an old enough version has them. */
const UPKEEP = new Set(["unfixed-version"]);

export const eventually = async (what: string, holds: () => Promise<unknown>): Promise<unknown> =>
  await waitFor(what, async () => await holds().then(() => true), {
    timeoutMs: 150_000,
    everyMs: 200,
  });

/** Starts sealwatch beside a deployment, with the policy that it prints. `entry` replaces keys of the cluster's entry. */
export async function watch(deployment: Pick<Deployment, "nodes" | "caFile" | "tokenFor">, entry: object = {}) {
  const { nodes, caFile, tokenFor } = deployment;
  // The deployment outlives the program, and sealwatch never sees its root token.
  const cluster = {
    nodes,
    caFile,
    createToken: tokenFor,
    rootToken: "none",
    unsealKeys: [],
    [Symbol.asyncDispose]: async () => {},
  };
  const program = await startProgram(cluster, {
    readInterval: "0s",
    policy: "exporter",
    entry: () => ({ backups: undefined, ...entry }),
    config: () => ({ slack: undefined, alertmanager: undefined, access: undefined }),
  });
  const { app, directory, scrape } = program;
  const terminal = async (...args: string[]) => await call([...args, "--config", program.configFile], program.env);
  return {
    app,
    directory,
    terminal,
    scrape,
    /** The problems according to the server and to `status`, each as `name` or `name node`. */
    poll: async () => {
      const page = await scrape();
      const { code, out } = await terminal("status", "--json");
      const [report] = JSON.parse(out) as [StatusReport];
      const series = (page.match(/^sealwatch_problem\{.* 1$/gmu) ?? []).map((line) => ({
        name: /problem="([^"]+)"/u.exec(line)?.[1] ?? "",
        node: /vault_node="([^"]+)"/u.exec(line)?.[1],
      }));
      const failing = page.match(/^sealwatch_(?:collector|passthrough)_success.* 0$/gmu) ?? [];
      return { code, report, page, failing, server: listed(series), status: listed(report.problems.map(withName)) };
    },
    [Symbol.asyncDispose]: program[Symbol.asyncDispose],
  };
}

export type Watch = Awaited<ReturnType<typeof watch>>;

function listed(problems: readonly { name: string; node?: string | null | undefined }[]): string[] {
  return problems
    .filter(({ name }) => !UPKEEP.has(name))
    .map(({ name, node }) => `${name} ${node ?? ""}`.trim())
    .toSorted();
}

function withName({ says, node }: StatusReport["problems"][number]) {
  const problem = PROBLEMS.find((each) => fill(each.says, { cluster: "prod", node: node ?? undefined }) === says);
  return { name: problem?.name ?? says, node };
}
