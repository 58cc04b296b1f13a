import { afterAll, describe, it } from "@jest/globals";
import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { PRODUCTS } from "../../../support/real.ts";
import { startIncidentFixture, type IncidentFixture } from "../../outages/incident-fixture.ts";
import { PATIENCE_MS, seeCard, seeFiring, seePaged, seeQuiet, seeResolved } from "./alert-steps.ts";
import { shippedWait, spedUp } from "./sped-up.ts";
import type { MakeSetup, AlertTestCase, Setup } from "./test-case.ts";

/** The time allowed on a busy machine for everything in a test except the alert's firing and resolving. */
const REST_MS = 900_000;

/** A test that `npm run test:all -- --alert NAME` selects. */
export type AlertTest = Pick<AlertTestCase, "alert" | "how" | "patienceMs"> & {
  readonly play: (fixture: IncidentFixture) => Promise<void>;
};

/** Runs the test cases one after the other on one cluster. */
export function runTestCases(
  product: ServerProduct,
  testCases: readonly AlertTestCase[],
  setup: Setup | MakeSetup = {},
): void {
  const tests = testCases.map((each): AlertTest => ({ ...each, play: async (fixture) => await play(fixture, each) }));
  runOnOneCluster(product, tests, setup);
}

/** After a failure, the next test gets a new cluster. */
export function runOnOneCluster(product: ServerProduct, tests: readonly AlertTest[], setup: Setup | MakeSetup): void {
  describe(`the real stack with ${PRODUCTS[product]} sees`, () => {
    let fixture: IncidentFixture | undefined;
    const end = async (): Promise<void> => {
      const ending = fixture;
      fixture = undefined;
      await ending?.[Symbol.asyncDispose]();
    };
    afterAll(end);

    it.each(tests.map((test) => [test.alert, test.how, test] as const))(
      "%s fire and resolve: %s",
      async (_alert, _how, test) => {
        try {
          await test.play((fixture ??= await startFixture(product, setup)));
        } catch (error) {
          await end();
          throw error;
        }
      },
      REST_MS + 2 * Math.max(PATIENCE_MS, ...tests.map(({ patienceMs = 0 }) => patienceMs)),
    );
  });
}

async function startFixture(product: ServerProduct, setup: Setup | MakeSetup): Promise<IncidentFixture> {
  await using resources = new AsyncDisposableStack();
  const { cluster, ...options } = typeof setup === "function" ? await setup((held) => resources.use(held)) : setup;
  const fixture = resources.use(
    await startIncidentFixture({ product, nodes: 3, tls: false, ...cluster }, spedUp(), options),
  );
  const held = resources.move();
  return { ...fixture, [Symbol.asyncDispose]: async () => await held.disposeAsync() };
}

async function play(fixture: IncidentFixture, testCase: AlertTestCase): Promise<void> {
  const { alert, thresholds = {}, for: wait, brieflyTrue, inputs } = testCase;
  const alerts = {
    ...(wait !== undefined && { [alert]: { for: wait } }),
    ...(brieflyTrue !== undefined && { [brieflyTrue]: shippedWait(brieflyTrue) }),
  };
  await fixture.tune(spedUp({ thresholds, alerts }));
  const watch = async (): Promise<IncidentFixture["prometheus"]> => {
    await seeQuiet(fixture, testCase);
    return fixture.prometheus;
  };
  if (testCase.watchesItself !== true) await watch();

  const pagedBefore = fixture.alertmanager.paged().length;
  const heal = await testCase.provoke({ ...fixture, watch });
  await fixture.beginScrapes();
  const fired = await seeFiring(fixture, testCase);
  const seeEnd =
    "runbook" in fired.labels
      ? (await seeCard(fixture, fired, { inputs })).seeEnd
      : await seePaged(fixture, alert, pagedBefore);

  await heal();
  await seeResolved(fixture, testCase, { fired, seeEnd });
}
