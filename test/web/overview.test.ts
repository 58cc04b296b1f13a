import { describe, expect, it } from "@jest/globals";
import type { ClusterStatusView } from "../../src/diagnosis/views/status-view.ts";
import type { Timers } from "../../src/lib/clock.ts";
import { createPollAll } from "../../src/web/cluster-reader.ts";
import { historyBar } from "../../src/web/pages/history-bar.ts";
import { fakeCluster } from "./cluster-fixture.ts";
import { FIFTY, LOG_LINE, LONG_NAME, NOW, serveFleet, THREE, viewOf, type Fleet } from "./fleet-fixture.ts";
import { loaded, resolved, shownRuns } from "./runs.ts";

/** Every deadline passes as soon as the work that is ready has been done. */
const timers: Timers = {
  after: (_milliseconds, callback) => {
    const immediate = setImmediate(callback);
    return () => clearImmediate(immediate);
  },
};

const hang = async (): Promise<never> => await Promise.withResolvers<never>().promise;
const fail = async (): Promise<never> => await Promise.reject(new Error("no route to 10.0.0.7"));
const FAULTS = [
  { name: "hangs", fault: hang },
  { name: "fails", fault: fail },
];

const headlineOf = (page: string): string | undefined => /<h1>(.*)<\/h1>/u.exec(page)?.[1];

describe("the overview", () => {
  it.each<[Fleet, RegExp]>([
    [{ a: "Healthy", b: "Healthy", c: "Healthy" }, /All 3 .* Healthy/u],
    [{ a: "Healthy", b: "Unknown" }, /^b .* not fully checked/u],
    [{ a: "Down", b: "Degraded", c: "Down" }, /^2 .* Down/u],
  ])("takes the headline of %j from the worst", async (fleet, headline) => {
    await using web = await serveFleet(fleet);
    expect(headlineOf(await web.main("/"))).toMatch(headline);
  });

  it("is not Healthy while a configured cluster is left out", async () => {
    const leftOut = () => [{ part: "cluster typo", section: "clusters", cluster: "typo", findings: [] }];
    await using web = await serveFleet({ prod: "Healthy" }, { leftOut });
    expect(headlineOf(await web.main("/"))).toMatch(/typo is Unknown/u);
    expect(headlineOf(await web.main("/clusters/prod"))).toMatch(/Healthy/u);
  });

  it("lists fifty clusters worst first, with one poll of each for all pages", async () => {
    const polled: string[] = [];
    await using web = await serveFleet(FIFTY, {
      poll: async ({ name }) => {
        polled.push(name);
        return viewOf(name, FIFTY[name] ?? "Unknown");
      },
    });
    await Promise.all(["/clusters/prod", "/incidents", "/incidents/R1"].map(web.main));
    expect(polled).toEqual(["prod"]);
    const listed = [...new Set((await web.main("/")).match(/(?<="\/clusters\/)[^"]+/gu))];
    expect(listed.slice(0, 4)).toEqual(["prod", LONG_NAME, "staging", "team-1"]);
    expect([listed.length, polled.length]).toEqual([50, 50]);
  });

  it.each(["responder", "viewer", "signed out"] as const)("offers Join only to who may join: %s", async (visitor) => {
    await using web = await serveFleet(THREE, {}, visitor);
    const page = await web.main("/");
    expect(page.includes("R1")).toBe(visitor !== "signed out");
    expect(page.includes('action="/runs/R1"')).toBe(visitor === "responder");
  });

  it.each(FAULTS)("calls a cluster Unknown whose poll $name, and shows the others", async ({ fault }) => {
    const poll = async ({ name }: { name: string }) => (name === "b" ? await fault() : viewOf(name, "Healthy"));
    await using web = await serveFleet({ a: "Healthy", b: "Healthy" }, { poll, timers }, "signed out");
    const page = await web.main("/");
    expect(headlineOf(page)).toMatch(/b is Unknown/u);
    expect(page).toContain("vault-0");
    expect(page).not.toContain("10.0.0.7");
  });

  it.each(FAULTS)("gives the next step and claims nothing about the past if the store $name", async ({ fault }) => {
    const store = { get: fault, list: fault, summaries: fault, conditions: fault };
    await using web = await serveFleet(FIFTY, { runs: store, incidents: store, alerts: fault, timers });
    const page = await web.main("/");
    expect(page).toContain("systemctl start vault");
    expect(page).toContain("The incidents cannot be read");
    expect(page).not.toMatch(/<rect class="ok"|No run is open|None is recorded/u);
  });

  it("shows a late cluster's last reading only while that is recent", async () => {
    let now = NOW;
    const late = Promise.withResolvers<ClusterStatusView>();
    const polls = [late.promise];
    const poll = createPollAll(async () => await (polls.pop() ?? hang()), { now: () => now }, timers);
    const cluster = fakeCluster("prod", []);
    const read = async () => (await poll([cluster]))[0]?.[1];
    expect(await read()).toMatchObject({ condition: "Unknown" });
    late.resolve(viewOf("prod", "Healthy"));
    now += 15_000;
    expect(await read()).toMatchObject({ condition: "Healthy", at: NOW });
    now += 1;
    expect(await read()).toMatchObject({ condition: "Unknown" });
  });

  it("waits longer if most clusters are slow", async () => {
    const slow = Promise.withResolvers<void>();
    const shortOnly: Timers = { after: (ms, callback) => (ms > 1000 ? () => {} : timers.after(ms, callback)) };
    const poll = createPollAll(
      async ({ name }) => {
        if (name !== "fast") await (name === "slow" ? slow.promise : hang());
        return viewOf(name, "Healthy");
      },
      { now: () => NOW },
      shortOnly,
    );
    const polled = poll(["fast", "slow", "hanging"].map((name) => fakeCluster(name, [])));
    setImmediate(() => setImmediate(() => slow.resolve()));
    expect((await polled).map(([, { condition }]) => condition)).toEqual(["Healthy", "Healthy", "Unknown"]);
  });

  it("hides neither a short outage nor unwatched time in the history bar", () => {
    const periods = [
      { from: 0, to: 10_500, condition: "Healthy" },
      { from: 10_501, to: 20_500, condition: "Healthy" },
      { from: 20_500, to: 20_501, condition: "Down" },
      { from: 20_501, condition: "Healthy" },
    ] as const;
    const bars = historyBar(periods, { from: 0, to: 48_000 }).text.matchAll(/class="(\w+)" x="(\d+)"/gu);
    expect([...bars].map(([, tone, x]) => `${tone} ${x}`)).toEqual(["ok 0", "idle 10", "ok 11", "bad 20", "ok 21"]);
  });
});

describe("an incident", () => {
  it.each([
    { visitor: "viewer", sees: [LOG_LINE, "Alice", "Bob", "1.20.0", "10.0.0.7", "systemctl", "postmortem"] },
    { visitor: "without sign-in", sees: ["Alice", "Bob", "1.20.0", "10.0.0.7", "systemctl", "postmortem"] },
    { visitor: "signed out", sees: [] },
  ] as const)("shows no more than is allowed: $visitor", async ({ visitor, sees }) => {
    await using web = await serveFleet(THREE, {}, visitor);
    const paths = ["/", "/clusters/prod", "/incidents", "/incidents/R1", "/incidents/prod-past", "/runs"];
    const pages = (await Promise.all(paths.map(web.main))).join("");
    const details = [LOG_LINE, "Alice", "Bob", "1.20.0", "10.0.0.7", "systemctl", "postmortem"];
    expect(details.filter((text) => pages.includes(text))).toEqual(sees);
    const draft = await (await fetch(`${web.address}/incidents/prod-open/postmortem.md`)).text();
    expect(draft === "postmortem of prod-open").toBe(sees.length > 0);
  });

  it("has a next step only while it is open, and keeps a note as it was typed", async () => {
    await using web = await serveFleet(THREE);
    const open = await web.main("/incidents/prod-open");
    expect(open).toContain("Next: Start vault-2.");
    expect(open).toContain("the &lt;disk&gt; is full of *.log and *.gz");
    expect(await web.main("/incidents/prod-past")).not.toMatch(/Next:|data-live/u);
  });

  it("is listed under its own cluster only", async () => {
    await using web = await serveFleet(THREE);
    const pages = await Promise.all(
      ["/incidents?cluster=prod", "/incidents?cluster=dev", "/clusters/dev"].map(web.main),
    );
    expect(pages.map((page) => page.includes("/incidents/prod-past"))).toEqual([true, false, false]);
    expect(pages[2]).not.toContain("/runs/R1");
  });

  it.each(["/incidents/prod-pest", "/incidents?cluster=prd", "/clusters/prd"])(
    "suggests a name for %s",
    async (path) => {
      await using web = await serveFleet(THREE);
      const response = await fetch(web.address + path);
      expect([response.status, await response.text()]).toEqual([404, expect.stringContaining("Did you mean")]);
    },
  );
});

it("leads to a run that has no incident, and lists it with its node and duration", async () => {
  await using web = await serveFleet({ prod: "Healthy" }, { runs: shownRuns(loaded(resolved)) });
  expect((await fetch(`${web.address}/incidents/R1`)).url).toBe(`${web.address}/runs/R1`);
  expect(await web.main("/runs")).toMatch(/prod · vault-2 · <b[^>]*>\dm \d+s</u);
});
