import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { HANGING_SCRAPE_MS } from "../../outages/incident-fixture.ts";
import { standbysOf } from "../../runbooks/drills/inspect.ts";
import { abortedBy, answeredBy, runDrill } from "../../runbooks/drills/run-drill.ts";
import { closedByHand, sealedByTwo } from "../../runbooks/drills/sealed-by-two.ts";
import { runTestCases } from "./run-test-cases.ts";
import type { AlertTestCase, AlertTestEnvironment } from "./test-case.ts";

const unsealed: AlertTestCase = {
  alert: "VaultUnsealedDuringSeal",
  how: "A node is unsealed after the run of an emergency seal has ended",
  inputs: {},
  provoke: async (environment) => {
    const [node] = await standbysOf(environment.cluster);
    await sealAndAbort(environment);
    await seePage(environment, "VaultClusterSealed");
    // OpenBao 2.7.2 sometimes exits when it is sealed.
    if (node.pid === undefined) await node.start();
    await node.unseal();
    await seePage(environment, unsealed.alert);
    return async () => await node.kill();
  },
};

const unverified: AlertTestCase = {
  alert: "VaultSealUnverified",
  how: "A standby is frozen during an emergency seal, and the run is aborted before anyone stops it",
  inputs: {},
  provoke: async (environment) => {
    const [node] = await standbysOf(environment.cluster);
    node.suspend();
    await sealAndAbort(environment);
    await seePage(environment, unverified.alert);
    return async () => await node.kill();
  },
};

describeOnBoth(["vault", "openbao", "prometheus", "alertmanager"], "alerts of an emergency seal", (product) => {
  // Each leaves its cluster sealed.
  runTestCases(product, [unsealed]);
  runTestCases(product, [unverified], { scrapeMs: HANGING_SCRAPE_MS });
});

async function sealAndAbort(environment: AlertTestEnvironment): Promise<void> {
  const abort = abortedBy("alice", "we go on by hand");
  await runDrill(
    environment,
    { command: "runbook emergency-seal prod" },
    {
      measure: answeredBy("alice", "seal everything"),
      reason: answeredBy("alice", "a token leaked"),
      seal_all: sealedByTwo,
      stop_open: closedByHand,
      silent: abort,
      "rounds.guard": abort,
    },
  );
}

/** The alerts of the sealed nodes fire too, and must not inhibit this one. */
async function seePage({ alertmanager }: AlertTestEnvironment, alert: string): Promise<void> {
  const find = async () =>
    alertmanager
      .paged()
      .find(
        ({ labels, status, receiver }) => labels["alertname"] === alert && status === "firing" && receiver === "pager",
      );
  await waitFor(`${alert} at the pager`, find, { timeoutMs: 120_000, everyMs: 200 });
}
