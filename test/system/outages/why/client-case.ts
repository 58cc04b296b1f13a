/* One node with TLS, both logs and the printed policy, among healthy clients and routine writes. */
import { appendFile, copyFile, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { createCertificateAuthority } from "../../../../src/demo/openbao/certificates.ts";
import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { logFile } from "../../../../src/demo/openbao/server-node.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { startDrill } from "../../runbooks/drills/drill-fixture.ts";
import { openShell } from "../../runbooks/drills/operator-shell.ts";
import { every } from "../application.ts";
import { auditLogOf, createEnvironment, harmlessWrites, startHealthyClients } from "../client-environment.ts";
import { signInConfig } from "../client-screens.ts";
import { reload } from "../operator.ts";

export type WhyEnvironment = Awaited<ReturnType<typeof startEnvironment>>;

/** One client and its outage. */
export type ClientCase = {
  /** One attempt of the client. It throws if the client cannot do its work. */
  readonly request: () => Promise<unknown>;
  /** Default: every second. */
  readonly everyMs?: number;
  /** It makes no request before the fault. */
  readonly isNew?: true;
  /** Causes the fault. */
  readonly inject: () => Promise<unknown>;
  /** What the first screen must show: the caller and the cause. */
  readonly shows: readonly RegExp[];
  /** The work that a person does after running the screen's commands. It receives their output. */
  readonly byHand?: (printed: string) => Promise<unknown>;
};

/** `name` is the client's role or user. */
export type CaseSetUp = (environment: WhyEnvironment, name: string) => Promise<ClientCase>;

/** Matches a headline that names this caller. */
export const named = (name: string) => new RegExp(`^prod: [^\`]*\`${name}\``, "u");

export const tokenIn = (printed: string) => /^token +(\S+)/mu.exec(printed)?.[1] ?? "";

export async function startEnvironment(resources: AsyncDisposableStack, product: ServerProduct) {
  let otherCa, firstCa;
  const fixture = resources.use(
    await startDrill(
      { product, nodes: 1 },
      {
        runbooks: ["first-look", "clients-failing"],
        readInterval: "5s",
        config: async ({ directory, cluster }) => {
          otherCa = await createCertificateAuthority(join(directory, "other-ca"), "other");
          firstCa = await readFile(cluster.caFile, "utf8");
          await appendFile(cluster.caFile, await readFile(otherCa.caFile));
          return signInConfig(directory);
        },
        entry: ({ cluster }) => ({
          nodes: cluster.nodes.map((node) => ({
            name: node.name,
            address: node.address,
            log: { file: logFile(node.directory) },
            auditLog: { file: auditLogOf(node) },
          })),
        }),
      },
    ),
  );
  const { cluster, directory } = fixture;
  const [node] = cluster.nodes;
  const environment = await createEnvironment(cluster, resources);
  await startHealthyClients(environment);
  resources.use(every(5000, fixture.scrape));
  const past = Promise.withResolvers<void>();
  resources.use(
    every(500, async (turn) => {
      if (turn >= 50) past.resolve();
      await environment.terraform.write(...(harmlessWrites(turn).at(turn % 6 === 0 ? (turn / 6) % 8 : 1) ?? [""]));
    }),
  );
  await writeFile(join(directory, "token"), environment.admin.token, { mode: 0o600 });
  const shell = await openShell(fixture);
  return {
    ...environment,
    fixture,
    product,
    /** Resolves once the log has enough history to tell a new failure from the healthy clients' usual failures. */
    past: past.promise,
    /** The CA of the certificate with which the node has started. Clients trust another one too. */
    firstCa,
    /** Gives the node a certificate of that other CA. */
    replaceCertificate: async () => {
      const { certFile, keyFile } = await otherCa.issue(node.name);
      await copyFile(certFile, join(dirname(cluster.caFile), `${node.name}.pem`));
      await copyFile(keyFile, join(dirname(cluster.caFile), `${node.name}.key`));
      reload(node);
    },
    /** Runs a line as an administrator types it. */
    type: async (line: string) =>
      await shell(`export VAULT_ADDR=${node.address} VAULT_TOKEN=$(cat ${directory}/token); ${line}`),
  };
}

/** Starts a case's client. `fail` causes the outage, and returns when the client has met it. */
export async function startClient(environment: WhyEnvironment, name: string, setUp: CaseSetUp) {
  const clientCase = await setUp(environment, name);
  const { request, everyMs = 1000, isNew, inject } = clientCase;
  const counts = { successes: 0, failures: 0 };
  // Attempts never overlap. Otherwise a client could spend a one-time token, and fail with it again while it logs in.
  let isBusy = false;
  const attempt = async () => {
    if (isBusy) return;
    isBusy = true;
    await request().then(
      () => counts.successes++,
      () => counts.failures++,
    );
    isBusy = false;
  };
  const start = () => environment.resources.use(every(everyMs, attempt));
  if (!isNew) start();
  const waitForNext = async (outcome: keyof typeof counts, count = 1) => {
    const goal = counts[outcome] + count;
    await waitFor(`${outcome} of ${name}`, async () => counts[outcome] >= goal || undefined, { timeoutMs: 120_000 });
  };
  const past = isNew ? environment.past : waitForNext("successes", Math.ceil(20_000 / everyMs));
  past.catch(() => {});
  return {
    ...clientCase,
    name,
    waitForNext,
    fail: async () => {
      await past;
      await inject();
      if (isNew) start();
      await waitForNext("failures", 2);
    },
  };
}
