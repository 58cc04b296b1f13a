import { expect, it } from "@jest/globals";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { fill, type Problem } from "../../../src/diagnosis/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { oneLine } from "../../../src/runbook-test/evaluate.ts";
import { runTestCases } from "../alerts/cases/run-test-cases.ts";
import type { AlertTestCase } from "../alerts/cases/test-case.ts";
import { impatient } from "../../support/rules.ts";
import { startApplication } from "./application.ts";
import {
  forbiddenNow,
  harmfulOffers,
  openFromCard,
  waitForAlertAt,
  waitForOnly,
  waitForSeries,
  type ExpectedProblem,
} from "./surfaces.ts";
import type { ActiveIncident, Incident } from "./incident.ts";
import { HANGING_SCRAPE_MS, startIncidentFixture, USUAL_SCRAPE_MS, type IncidentFixture } from "./incident-fixture.ts";

/** One incident lasts minutes with the rules as shipped, and several calls take their whole time while a node hangs. */
const LONGEST_MS = 900_000;

/** Reproduces each incident in its own cluster, as a test; and again as an alert's test case, if it is one. */
export function runIncidents(product: ServerProduct, incidents: readonly Incident[], { tls = false } = {}): void {
  const played = incidents.filter(({ only = product }) => only === product);
  const register = (incident: Incident): void =>
    it(
      [incident.report ?? [], incident.title].flat().join(": "),
      async () => {
        const { extraConfig = "", rules = "impatient" } = incident;
        const isShipped = rules === "shipped";
        const scrapeMs = isShipped ? USUAL_SCRAPE_MS : HANGING_SCRAPE_MS;
        await using fixture = await startIncidentFixture(
          { product, nodes: 3, tls, extraConfig },
          isShipped ? {} : await impatient(),
          { scrapeMs, readInterval: `${scrapeMs}ms` },
        );
        fixture.hold(await startApplication(fixture.cluster));
        await play(fixture, incident, product);
      },
      LONGEST_MS + problemOf(incident.problem).settlesMs,
    );
  for (const incident of played) {
    register(incident);
    const { alertCases = {}, extraConfig = "" } = incident;
    const setup = { cluster: { tls, extraConfig }, scrapeMs: HANGING_SCRAPE_MS };
    for (const [problem, on] of Object.entries(alertCases))
      if (on === product) runTestCases(product, [testCaseOf(incident, problemOf(problem))], setup);
  }
}

function testCaseOf(incident: Incident, { name, alert = name }: Problem): AlertTestCase {
  return {
    alert,
    how: incident.title,
    watchesItself: incident.unwatched ?? false,
    patienceMs: LONGEST_MS,
    provoke: async (environment) => {
      environment.hold(await startApplication(environment.cluster));
      const { heal = () => undefined } = await incident.make(environment);
      return heal;
    },
  };
}

async function play(fixture: IncidentFixture, incident: Incident, product: ServerProduct): Promise<void> {
  const { harmful = [], beside = [] } = incident;
  const problem = problemOf(incident.problem);
  const { node, heal } = await make(fixture, incident);
  const setup = { seal: "shamir", platform: "hosts", product } as const;
  const sentence = fill(problem.says, { cluster: "prod", node, setup });
  const sought: ExpectedProblem = { problem, sentence: fill(problem.says, { cluster: "prod", node }) };
  const series = `sealwatch_problem{problem="${problem.name}",vault_node="${node ?? ""}"}`;

  await waitForSeries(fixture.prometheus, series);
  await waitForAlertAt(fixture, sought);
  await waitForOnly(fixture, [problem], beside.map(problemOf));

  const opened = await openFromCard(fixture, sought, node);
  expect(oneLine(opened.said)).toContain(incident.finding ?? sentence);
  expect(oneLine(opened.said)).toContain(incident.advice ?? fill(problem.helps, { cluster: "prod", node, setup }));
  expect(harmfulOffers(opened, harmful)).toEqual([]);

  for (const command of ["status", "doctor"])
    expect(`${command}: ${oneLine(await fixture.terminal(command))}`).toContain(sentence);
  expect(await forbiddenNow(fixture)).toEqual(expect.arrayContaining([...harmful]));

  if (heal !== undefined) {
    await heal();
    const evaluatedQuery = `sealwatch_problem_judged{problem="${problem.name}"} == 1`;
    await waitForSeries(fixture.prometheus, `${evaluatedQuery} unless on () ${series} and on () ${ONE_LEADER}`);
  }
}

const ONE_LEADER = "sealwatch_cluster_active_nodes == 1";

async function make(fixture: IncidentFixture, incident: Incident): Promise<ActiveIncident> {
  const watch = async (): Promise<IncidentFixture["prometheus"]> => {
    await fixture.beginScrapes();
    await waitForSeries(fixture.prometheus, `${ONE_LEADER} and on () ${MEMBERS_KNOWN}`);
    await waitForOnly(fixture, []);
    return fixture.prometheus;
  };
  const made = await incident.make({ ...fixture, watch });
  await fixture.beginScrapes();
  return made;
}

const MEMBERS_KNOWN = 'sealwatch_problem_judged{problem="quorum-at-risk"} == 1';

function problemOf(name: string): Problem {
  const found = PROBLEMS.find((problem) => problem.name === name);
  if (found === undefined) throw new Error(`there is no problem "${name}"`);
  return found;
}
