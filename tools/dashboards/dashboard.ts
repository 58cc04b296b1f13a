import type * as Grafana from "@grafana/grafana-foundation-sdk/dashboard";
import { DATASOURCE, LINK, sealwatchLink, type Json, type Panel } from "./panels.ts";
import { CLUSTER } from "./queries.ts";

export type Dashboard = {
  /** Names the file, and is part of the uid: bookmarks break when it changes. */
  readonly name: string;
  readonly title: string;
  readonly description: string;
  /** The time range when it is opened, for instance `6h`. */
  readonly range: string;
  /** The panels of a row share its width equally. */
  readonly rows: readonly (readonly Panel[])[];
};

export type PositionedPanel = Omit<Panel, "height"> & { readonly id: number; readonly gridPos: Grafana.GridPos };

export type DashboardJson = Json<Omit<Grafana.Dashboard, "panels">> & { readonly panels: readonly PositionedPanel[] };

/** That of Grafana 10.0. Later versions migrate a dashboard when they load it. */
const SCHEMA_VERSION = 38;
const GRID_COLUMNS = 24;
const TAG = "sealwatch";

/** Gives Grafana's classic JSON model. */
export function dashboardJson({ name, title, description, range, rows }: Dashboard): DashboardJson {
  const panels = layOut(rows);
  const hasNodes = panels.some(({ targets }) => targets.some(({ expr }) => expr.includes("$node")));
  return {
    uid: `sealwatch-${name}`,
    title,
    description,
    tags: [TAG],
    schemaVersion: SCHEMA_VERSION,
    editable: true,
    graphTooltip: 1,
    timezone: "browser",
    time: { from: `now-${range}`, to: "now" },
    refresh: "1m",
    links: [
      { ...LINK, type: "dashboards", title: "Dashboards", tags: [TAG], includeVars: true, keepTime: true },
      sealwatchLink("Runs and runbooks", "/"),
    ],
    templating: { list: VARIABLES.filter((variable) => hasNodes || variable.name !== "node") },
    annotations: { list: ANNOTATIONS },
    panels,
  };
}

function layOut(rows: Dashboard["rows"]): readonly PositionedPanel[] {
  const positioned: PositionedPanel[] = [];
  let y = 0;
  for (const row of rows) {
    const h = Math.max(...row.map(({ height }) => height));
    const edge = (index: number): number => Math.round((index * GRID_COLUMNS) / row.length);
    for (const [index, { height: _, ...panel }] of row.entries()) {
      const gridPos = { x: edge(index), y, w: edge(index + 1) - edge(index), h };
      positioned.push({ id: positioned.length + 1, gridPos, ...panel });
    }
    y += h;
  }
  return positioned;
}

/** Sorted by name, and looked up again when the time range changes. */
const QUERY_VARIABLE = { type: "query", datasource: DATASOURCE, sort: 1, refresh: 2 } as const;

const EXAMPLE_ADDRESS = "https://sealwatch.example.org";

const VARIABLES: readonly Json<Grafana.VariableModel>[] = [
  { type: "datasource", name: "datasource", label: "Data source", query: "prometheus", refresh: 1 },
  {
    ...QUERY_VARIABLE,
    name: "cluster",
    label: "Cluster",
    query: "label_values(sealwatch_cluster_expected_nodes, vault_cluster)",
  },
  {
    ...QUERY_VARIABLE,
    name: "node",
    label: "Node",
    query: `label_values(sealwatch_node_up{${CLUSTER}}, vault_node)`,
    multi: true,
    includeAll: true,
    // Also matches a member of raft that is no configured node, whose `vault_node` is empty.
    allValue: ".*",
    current: { text: "All", value: "$__all" },
  },
  {
    type: "textbox",
    name: "sealwatch",
    label: "sealwatch at",
    description: "Where your browser reaches sealwatch, without a slash at the end. Links to runbooks begin with it.",
    query: EXAMPLE_ADDRESS,
    current: { text: EXAMPLE_ADDRESS, value: EXAMPLE_ADDRESS },
  },
];

const CHANGES = `sealwatch_cluster_leader_changes_total{${CLUSTER}}`;

/** Each query looks back over one whole step, so that a long time range loses nothing between its steps. */
const ANNOTATIONS: readonly Json<Grafana.AnnotationQuery>[] = [
  {
    name: "Runs",
    datasource: DATASOURCE,
    enable: true,
    iconColor: "blue",
    expr: `max by (runbook) (max_over_time(sealwatch_runs_open{${CLUSTER}}[$__interval]))`,
    step: "1m",
    titleFormat: "A run of {{runbook}} is open",
  },
  {
    name: "Leader changes",
    datasource: DATASOURCE,
    enable: true,
    iconColor: "purple",
    expr: `max(${CHANGES} - ${CHANGES} offset $__interval) > 0`,
    step: "1m",
    titleFormat: "The active node changed",
  },
];
