import type { TestClusterOptions } from "../../../support/openbao.ts";
import type { IncidentFixture, IncidentFixtureOptions } from "../../outages/incident-fixture.ts";

/**
 * A test case provokes one alert on the real stack, and resolves it. `availability.slow.test.ts` has examples.
 *
 * List the test cases that can follow each other on one cluster, and give them to `runTestCases` inside `describeWith`.
 * A test case must leave the cluster healthy; one that cannot, or needs another `Setup`, gets a `runTestCases` of its
 * own. The harness makes all the assertions (see `alert-steps.ts`). The rules run 30 times as fast (`sped-up.ts`; a
 * `for` is at least 1 s, a range at least 10 s), but the servers and sealwatch do not. Set a threshold rather than make
 * a million leases, and keep the incident up until `heal`. An incident of `test/system/outages` needs no test case,
 * because it tests its alert itself.
 *
 *     npm run test:all -- --alert VaultNodeSealed
 *
 * List an alert that cannot be provoked in `WITHOUT_TEST_CASE` (`test/support/results/subjects.ts`).
 */
export type AlertTestCase = {
  readonly alert: string;
  /** How it is provoked, in a sentence without a full stop. It says so if anything in it is not real. */
  readonly how: string;
  /** As for `sealwatch alerts --set`; they hold for this test case alone. */
  readonly thresholds?: Readonly<Record<string, number>>;
  /** Replaces a `for` of an hour or more, which would still be too long when sped up. */
  readonly for?: string;
  /** An alert whose condition holds for moments during this incident. It waits as long as it does for users. */
  readonly brieflyTrue?: string;
  /** What a person types into the card's form, where the alert's labels do not fill all inputs. Default: the node. */
  readonly inputs?: Readonly<Record<string, string>>;
  /** How long firing, and then resolving, may take. Default five minutes. */
  readonly patienceMs?: number;
  /**
   * Set if `provoke` decides when to call `watch`: after its preparations, or never if sealwatch must see the incident
   * at its first poll.
   */
  readonly watchesItself?: boolean;
  readonly provoke: (environment: AlertTestEnvironment) => Promise<Heal>;
};

/** Ends the incident. It may do nothing where time alone resolves the alert. */
export type Heal = () => unknown;

/** A cluster with two audit devices and a fresh backup in `backups`, and everything around it. */
export type AlertTestEnvironment = IncidentFixture & {
  /** Waits until the cluster has a leader and the alert is neither pending nor firing. */
  readonly watch: () => Promise<IncidentFixture["prometheus"]>;
};

/** The setup of the test cases: sealwatch's configuration (`config`, `entry`, `addresses`), and the cluster. */
export type Setup = IncidentFixtureOptions & {
  /** Default: three nodes without TLS. One node starts faster. */
  readonly cluster?: Partial<TestClusterOptions>;
};

/** Makes a setup that needs servers of its own, such as a KMS; `hold` stops them after the last test case. */
export type MakeSetup = (hold: IncidentFixture["hold"]) => Promise<Setup>;
