/*
 * Outages in which every node is healthy. They share a cluster and its traffic, so each also starts from the previous
 * outage's fix.
 */
import { expect } from "@jest/globals";
import { runTestCases } from "../alerts/cases/run-test-cases.ts";
import type { AlertTestCase, AlertTestEnvironment } from "../alerts/cases/test-case.ts";
import { describeOnBoth } from "../../support/real.ts";
import { every } from "./application.ts";
import { startClients, type Clients, type Fault } from "./clients.ts";
import { waitForSeries } from "./surfaces.ts";
import { expectReported } from "./expect-reported.ts";

const SCRAPE_MS = 5000;

/** The pause between two requests of each kind. */
const TRAFFIC = {
  read: 250,
  write: 1000,
  readWithOwnToken: 200,
  podLogin: 500,
  jobLogin: 1000,
  credentials: 1000,
  certificate: 1000,
  otherCertificate: 1000,
} as const;

const started = new WeakMap<object, Clients>();

/** Starts the traffic for the first test case on a cluster, and waits until sealwatch knows what is usual. */
async function clientsOf({ cluster, hold, prometheus, watch }: AlertTestEnvironment): Promise<Clients> {
  const known = started.get(cluster);
  if (known !== undefined) return await watch().then(() => known);
  const clients = hold(await startClients(cluster));
  started.set(cluster, clients);
  for (const [name, pauseMs] of Object.entries(TRAFFIC))
    hold(every(pauseMs, async (turn) => await clients.requests[name](cluster.node(`vault-${turn % 3}`))));
  await watch();
  await waitForSeries(prometheus, "count(sealwatch_mount_successes_total >= 35) == 4");
  return clients;
}

async function cause(...faults: readonly Fault[]): Promise<() => Promise<unknown>> {
  const cures = await Promise.all(faults.map(async (fault) => await fault()));
  return async () => await Promise.all(cures.map(async (cure) => await cure()));
}

const TEST_CASES: readonly AlertTestCase[] = [
  {
    alert: "VaultMountFailing",
    how: "A stand-in for Kubernetes refuses Vault's reviewer token, the database its password, a secret ID is gone, and an issuer is too near its end",
    // One card lists all four mounts, and asks which to begin with.
    inputs: { mount: "database/" },
    provoke: async (environment) => {
      const { faults } = await clientsOf(environment);
      const { reviewerRefused, databasePasswordChanged, secretIdExpires, issuerNearItsEnd } = faults;
      const heal = await cause(reviewerRefused, databasePasswordChanged, secretIdExpires, issuerNearItsEnd);
      const failing = ["auth/approle/", "auth/kubernetes/", "database/", "pki-int/"];
      // Only Vault counts server errors.
      const beside =
        environment.cluster.product === "vault"
          ? [`requests-fail ${(await environment.cluster.activeNode()).name}`]
          : [];
      await expectReported(environment, [
        ...failing.map((mount) => `mount-failing ${mount}`),
        "pki-expiry-imminent pki-int/",
        ...beside,
      ]);
      return heal;
    },
  },
  {
    alert: "VaultClientsRefused",
    how: "An application's token expires",
    provoke: async (environment) => {
      const heal = await cause((await clientsOf(environment)).faults.tokenExpires);
      await expectReported(environment, ["clients-refused secret/"]);
      return heal;
    },
  },
  {
    alert: "VaultMountDegraded",
    how: "One of two PKI roles no longer allows the name that its client asks for",
    provoke: async (environment) => {
      const heal = await cause((await clientsOf(environment)).faults.roleNarrowed);
      await expectReported(environment, ["mount-degraded pki-int/"]);
      return heal;
    },
  },
  {
    alert: "VaultMountSlow",
    how: "A firewall holds back all that Vault sends to the database",
    provoke: async (environment) => {
      const heal = await cause((await clientsOf(environment)).faults.databaseHangs);
      const [slow] = await expectReported(environment, ["mount-slow database/"]);
      expect(slow.forbids).toMatchObject([{ remedy: "step-down" }]);
      return heal;
    },
  },
];

const CLIENT_ERRORS: AlertTestCase = {
  alert: "VaultClientErrors",
  how: "The secret that most clients read is deleted",
  provoke: async (environment) => {
    const heal = await cause((await clientsOf(environment)).faults.secretDeleted);
    const [reported] = await expectReported(environment, ["client-errors"]);
    expect(reported.detail).toMatch(/at (?:one of )?secret\//u);
    return heal;
  },
};

describeOnBoth(
  ["vault", "openbao", "postgresql", "prometheus", "alertmanager"],
  "incidents with clients:",
  (product) => {
    // OpenBao does not count status codes.
    const testCases = product === "vault" ? [CLIENT_ERRORS, ...TEST_CASES] : TEST_CASES;
    const watching = testCases.map((testCase) => ({ ...testCase, watchesItself: true }));
    runTestCases(product, watching, {
      scrapeMs: SCRAPE_MS,
      readInterval: `${SCRAPE_MS}ms`,
    });
  },
);
