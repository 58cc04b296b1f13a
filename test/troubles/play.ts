import { expect, it } from "@jest/globals";
import type { ServerProduct } from "../../src/demo/openbao/openbao.ts";
import { fill, type Problem } from "../../src/diagnosis/problem.ts";
import { PROBLEMS } from "../../src/diagnosis/problems/index.ts";
import { oneLine } from "../../src/runbook-test/evaluate.ts";
import { runTestCases } from "../alerts/cases/run-test-cases.ts";
import type { AlertTestCase } from "../alerts/cases/test-case.ts";
import { impatient } from "../support/rules.ts";
import { startApplication } from "./application.ts";
import {
  forbiddenNow,
  harmfulOffers,
  openFromCard,
  waitForAlertAt,
  waitForOnly,
  waitForSeries,
  type Sought,
} from "./surfaces.ts";
import type { Made, Trouble } from "./trouble.ts";
import { HANGING_SCRAPE_MS, startTroubledWorld, USUAL_SCRAPE_MS, type TroubledWorld } from "./troubled-world.ts";

/** One trouble lasts minutes with the rules as shipped, and several calls take their whole time while a node hangs. */
const LONGEST_MS = 900_000;

/** Makes each trouble in a cluster of its own, as a test; and again as a scene, if it is one. */
export function playTroubles(product: ServerProduct, troubles: readonly Trouble[], { tls = false } = {}): void {
  const played = troubles.filter(({ only = product }) => only === product);
  const register = (trouble: Trouble): void =>
    it(
      [trouble.report ?? [], trouble.title].flat().join(": "),
      async () => {
        const { extraConfig = "", rules = "impatient" } = trouble;
        const isShipped = rules === "shipped";
        const scrapeMs = isShipped ? USUAL_SCRAPE_MS : HANGING_SCRAPE_MS;
        await using fixture = await startTroubledWorld(
          { product, nodes: 3, tls, extraConfig },
          isShipped ? {} : await impatient(),
          { scrapeMs, readInterval: `${scrapeMs}ms` },
        );
        fixture.hold(await startApplication(fixture.cluster));
        await play(fixture, trouble);
      },
      LONGEST_MS + problemOf(trouble.problem).settlesMs,
    );
  for (const trouble of played) {
    register(trouble);
    const { alertCases = {}, extraConfig = "" } = trouble;
    const setup = { cluster: { tls, extraConfig }, scrapeMs: HANGING_SCRAPE_MS };
    for (const [problem, on] of Object.entries(alertCases))
      if (on === product) runTestCases(product, [testCaseOf(trouble, problemOf(problem))], setup);
  }
}

function testCaseOf(trouble: Trouble, { name, alert = name }: Problem): AlertTestCase {
  return {
    alert,
    how: trouble.title,
    watchesItself: trouble.unwatched ?? false,
    patienceMs: LONGEST_MS,
    provoke: async (environment) => {
      environment.hold(await startApplication(environment.cluster));
      const { heal = () => undefined } = await trouble.make(environment);
      return heal;
    },
  };
}

async function play(fixture: TroubledWorld, trouble: Trouble): Promise<void> {
  const { harmful = [], beside = [] } = trouble;
  const problem = problemOf(trouble.problem);
  const { node, heal } = await make(fixture, trouble);
  const sentence = fill(problem.says, { cluster: "prod", node });
  const sought: Sought = { problem, sentence };
  const series = `sealwatch_problem{problem="${problem.name}",vault_node="${node ?? ""}"}`;

  await waitForSeries(fixture.prometheus, series);
  await waitForAlertAt(fixture, sought);
  await waitForOnly(fixture, [problem], beside.map(problemOf));

  const opened = await openFromCard(fixture, sought, node);
  expect(oneLine(opened.said)).toContain(trouble.finding ?? sentence);
  expect(oneLine(opened.said)).toContain(trouble.advice ?? fill(problem.helps, { cluster: "prod", node }));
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

async function make(fixture: TroubledWorld, trouble: Trouble): Promise<Made> {
  const watch = async (): Promise<TroubledWorld["prometheus"]> => {
    await fixture.beginScrapes();
    await waitForSeries(fixture.prometheus, `${ONE_LEADER} and on () ${MEMBERS_KNOWN}`);
    await waitForOnly(fixture, []);
    return fixture.prometheus;
  };
  const made = await trouble.make({ ...fixture, watch });
  await fixture.beginScrapes();
  return made;
}

const MEMBERS_KNOWN = 'sealwatch_problem_judged{problem="quorum-at-risk"} == 1';

function problemOf(name: string): Problem {
  const found = PROBLEMS.find((problem) => problem.name === name);
  if (found === undefined) throw new Error(`there is no problem "${name}"`);
  return found;
}
