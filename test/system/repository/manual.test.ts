import { dirname, join, normalize } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { allFiles, readText } from "./files.ts";

const files = await allFiles();

async function linkedFrom(page: string): Promise<readonly string[]> {
  const targets = ((await readText(page)) ?? "").match(/(?<=\]\()[^)#\s:]+\.md/gu) ?? [];
  return targets.map((target) => normalize(join(dirname(page), target)));
}

const oneClick = await linkedFrom("README.md");
const twoClicks = new Set([...oneClick, ...(await Promise.all(oneClick.map(linkedFrom))).flat()]);

/** What each file says that has this form. */
async function mentions(paths: readonly string[], form: RegExp): Promise<readonly (readonly [string, string])[]> {
  const texts = await Promise.all(paths.map(async (path) => (await readText(path)) ?? ""));
  return paths.flatMap((path, at) => (texts[at]?.match(form) ?? []).map((found) => [path, found] as const));
}

describe("the manual", () => {
  it("has every page within two clicks of the README", () => {
    const pages = files.filter((path) => /^docs\/.*\.md$/u.test(path));

    expect(pages.length).toBeGreaterThan(30);
    expect(pages.filter((page) => !twoClicks.has(page))).toEqual([]);
  });

  it("has the guides for setup and emergencies within one click of the README", () => {
    const guides = `alerting compatibility connect-vault high-availability install logs monitoring restore security
      slack troubleshooting`;
    const pages = guides.split(/\s+/u).map((name) => `docs/${name}.md`);

    expect(pages.filter((page) => !oneClick.includes(page) || !files.includes(page))).toEqual([]);
  });
});

describe("the links in messages, rules, dashboards and the chart", () => {
  const product = files.filter((path) => /^(?:src|tools|alerts|runbooks|helm|\.ci|\.github)\//u.test(path));
  const isShipped = (id: string): boolean => files.includes(`runbooks/${id}.yaml`);

  it("name pages that exist", async () => {
    const named = await mentions(product, /(?<![\w/])(?:docs|helm)\/[\w./-]+\.(?:md|json|yaml|hcl|png)\b/gu);

    expect(named.length).toBeGreaterThan(10);
    expect(named.filter(([, page]) => !files.includes(page))).toEqual([]);
  });

  it("still lead to every page that 1.1.0 names", () => {
    const reference = ["actions", "alerts", "configuration", "problems", "slack"].map((name) => `reference/${name}`);

    expect(["alerting", "slack", ...reference].filter((page) => !files.includes(`docs/${page}.md`))).toEqual([]);
  });

  it("lead from dashboards to runbooks that exist", async () => {
    const dashboards = product.filter((path) => path.startsWith("alerts/dashboards/"));
    const named = await mentions(dashboards, /(?<=\/runbooks\/)[a-z-]+/gu);

    expect(named.length).toBeGreaterThan(10);
    expect(named.filter(([, id]) => !isShipped(id))).toEqual([]);
  });

  it("still lead to every runbook that the rules of a release link to", () => {
    // People keep their loaded rules when they upgrade sealwatch.
    const released = `audit-device-failure certificate-expiry diagnose disk-full exporter-token high-latency
      irrevocable-leases kms-unavailable lease-explosion lost-member lost-peer no-leader replication-dr restore-drill
      rotate-keyring sealed-node stale-backup upgrade`;

    expect(released.split(/\s+/u).filter((id) => !isShipped(id))).toEqual([]);
  });
});
