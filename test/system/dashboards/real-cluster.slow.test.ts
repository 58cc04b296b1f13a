import { afterAll, beforeAll, expect, it } from "@jest/globals";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { PositionedPanel } from "../../../tools/dashboards/dashboard.ts";
import { UNKNOWN } from "../../../tools/dashboards/panels.ts";
import { NEVER } from "../../../tools/dashboards/queries.ts";
import { describeWith } from "../../support/real.ts";
import { BOARDS, choices, display, PANELS, runPanel, runQuery, type Series, type View } from "./grafana.ts";
import { watchCluster, type WatchedCluster } from "./watched-cluster.ts";

/** The panels that have no data for this cluster, each with the text that it shows instead. */
const EMPTY: Readonly<Record<string, string>> = {
  KMS: "Shamir, or not checked",
  "KMS key": "needs kmsKeys",
  "Link to the primary": "Enterprise secondary only",
  "Licence expires in": "Vault Enterprise only",
  "Fullest lease quota": "Enterprise quotas only",
  "Irrevocable leases by mount": "None was irrevocable, or they could not be read.",
};

describeWith(["vault", "openssl", "prometheus"], "the dashboards beside Vault", () => suite("vault"));
describeWith(["openbao", "openssl", "prometheus"], "the dashboards beside OpenBao", () => suite("openbao"));

function suite(product: ServerProduct): void {
  const resources = new AsyncDisposableStack();
  let fixture: WatchedCluster;

  beforeAll(async () => {
    fixture = await watchCluster(product, 3, resources);
  });

  afterAll(() => resources.disposeAsync());

  /** On a busy machine a scrape may be cut short, so what is expected need only come true soon. */
  const soon = async (check: (view: View) => Promise<void>): Promise<void> => {
    await waitFor("the dashboards", async () => await check(fixture.view()).then(() => true), { everyMs: 500 });
  };

  it("show a healthy cluster as it is, and count nothing twice for two replicas", async () => {
    await fixture.finishRun();

    await soon(async (view) => {
      expect(await shown("Cluster", view)).toEqual(["has a leader (green)"]);
      expect(await shown("Nodes out of service", view)).toEqual(["0 (green)"]);
      expect(await shown("Voters that may fail", view)).toEqual(["1 (green)"]);
      expect(await shown("Audit", view)).toEqual(["works (green)"]);
      expect(await shown("Backups", view)).toEqual(["recent (green)"]);
      expect(await shown("Collectors failing", view)).toEqual(["0 (green)"]);
      expect(await shown("Configuration", view)).toEqual(["valid (green)"]);
      expect(await values("Nodes by version", view)).toEqual([3]);
      expect(await values("Voters", view)).toEqual([3, 3, 2, 0]);
      expect(await values("Backups kept", view)).toEqual([1, 1]);
      expect(await shown("Content of the newest backup", view)).toEqual(["verified (green)", "verified (green)"]);
      expect(await shown("Last restore drill", view)).toEqual(["passed (green)", "never (orange)"]);
      expect(await values("Runs that ended in the time range", view)).toEqual([1]);
      expect(await values("Replicas by version", view)).toEqual([2]);
      const drills = await runPanel(panel("Drills, of all clusters"), view);
      const due = new Map(drills.map(({ labels, points }) => [labels["runbook"], points[0]?.[1]]));
      expect((due.get("sealed-node") ?? 0) / 86_400).toBeCloseTo(90, 1);
      expect(due.get("no-leader")).toBe(NEVER);
    });
  });

  it("show a sealed node, its run and a lost destination after a leader change", async () => {
    await fixture.stepDown();
    const sealed = await fixture.causeIncident();

    await soon(async (view) => {
      expect(await shown("Nodes out of service", view)).toEqual(["1 (red)"]);
      expect(await shown("Voters that may fail", view)).toEqual(["0 (red)"]);
      expect(await shown("Backups", view)).toEqual(["not listed (orange)"]);
      expect(await shown("Destinations", view)).toEqual(
        expect.arrayContaining(["recent (green)", "not listed (orange)"]),
      );
      expect(await shown("Nodes", { ...view, node: sealed })).toEqual(["sealed (orange)"]);
      expect(await values("Open runs", view)).toEqual([1]);
      expect((await runPanel(panel("Firing alerts"), view)).map(({ labels }) => labels)).toContainEqual({
        alertname: "VaultNodeSealed",
        severity: "critical",
        vault_node: sealed,
        runbook: "sealed-node",
      });
    });
  });

  it("get data for every query of every panel, except where the panel says why there is none", async () => {
    let waiting = PANELS.flatMap(byQuery);

    await soon(async (view) => {
      await fixture.work(5);
      const responses = await Promise.all(waiting.map(async (each) => await runPanel(each, view)));
      waiting = waiting.filter((each, index) => !hasData(each, responses[index] ?? []));
      expect(Object.fromEntries(waiting.map((each) => [each.title, each.fieldConfig?.defaults.noValue]))).toEqual(
        EMPTY,
      );
    });
  });

  it("give each line of a panel a name of its own, and each column of a table its label", async () => {
    await soon(async (view) => {
      for (const each of PANELS) {
        const series = await runPanel(each, view);
        const names = series.map(({ name }) => name);
        const labels = new Set([...series.flatMap((one) => Object.keys(one.labels)), "Value"]);
        const columns = (each.transformations?.[0]?.options.include.names ?? []) as readonly string[];
        const wrong =
          each.type === "table"
            ? columns.filter((column) => !labels.has(column))
            : names.filter((name, index) => name.trim() === "" || names.indexOf(name) !== index);
        expect({ panel: each.title, wrong }).toEqual({ panel: each.title, wrong: [] });
      }
    });
  });

  it("offer the cluster and its nodes, and mark the run and the leader change", async () => {
    for (const { templating, annotations } of BOARDS) {
      for (const { name, query } of (templating.list ?? []).filter(({ type }) => type === "query")) {
        const expected = name === "cluster" ? ["prod"] : fixture.cluster.nodes.map((node) => node.name);
        expect(await choices(query as string, fixture.view())).toEqual(expected);
      }
      const marks = (annotations.list ?? []).map(
        async ({ expr = "", titleFormat = "" }) => await runQuery({ expr, legendFormat: titleFormat }, fixture.view()),
      );
      expect((await Promise.all(marks)).flat().map(({ name }) => name)).toEqual(
        expect.arrayContaining(["A run of sealed-node is open", "The active node changed"]),
      );
    }
  });

  it("keep no value and no state once sealwatch is not scraped any more", async () => {
    await fixture.stopScraping();

    await soon(async (view) => {
      // Leaves out the one panel that counts over the whole time range, because it still has data.
      const stats = PANELS.filter(({ type, title }) => type === "stat" && !title?.endsWith("in the time range"));
      for (const { title = "" } of stats) expect([title, ...(await shown(title, view))]).toEqual([title]);
      for (const { title = "" } of PANELS.filter(({ type }) => type === "state-timeline"))
        expect([title, ...new Set(await shown(title, view))]).toEqual([title, "unknown (gray)"]);
    });
  });
}

function panel(title: string): PositionedPanel {
  const found = PANELS.find((each) => each.title === title);
  if (found === undefined) throw new Error(`there is no panel ${title}`);
  return found;
}

/** The last value of each series. */
async function values(title: string, view: View): Promise<readonly (number | undefined)[]> {
  return (await runPanel(panel(title), view)).map(({ points }) => points.at(-1)?.[1]);
}

async function shown(title: string, view: View): Promise<readonly string[]> {
  return (await values(title, view)).map((value) => {
    const { word = value, color } = display(panel(title).fieldConfig?.defaults ?? {}, value);
    return `${word} (${color})`;
  });
}

/** One panel for each query. A value within its limit and the same value beyond it exclude each other, and stay together. */
function byQuery(whole: PositionedPanel): readonly PositionedPanel[] {
  const [good, bad] = whole.targets;
  const isEitherOr = bad !== undefined && good?.expr?.endsWith(` unless ${bad.expr}`) === true;
  return isEitherOr ? [whole] : whole.targets.map((target) => ({ ...whole, targets: [target] }));
}

function hasData({ type }: PositionedPanel, series: readonly Series[]): boolean {
  const isKnown = (value: number) => Number.isFinite(value) && !(type === "state-timeline" && value === UNKNOWN);
  return series.some(({ points }) => points.some(([, value]) => isKnown(value)));
}
