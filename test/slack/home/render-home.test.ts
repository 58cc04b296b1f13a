import { describe, expect, it } from "@jest/globals";
import type { ClusterStatusView } from "../../../src/diagnosis/views/status-view.ts";
import type { Role } from "../../../src/people/access/person.ts";
import type { Runbook } from "../../../src/runbook/schema.ts";
import type { Block } from "../../../src/slack/render/content.ts";
import { fitView } from "../../../src/slack/render/limits.ts";
import { updateHome } from "../../../src/slack/home/update-home.ts";
import { ACTIONS, KEYS } from "../../../src/slack/ids.ts";
import { gate, gateOpened, manualBegun, runbook, started, stuck, T0, TYPED } from "../timeline.ts";
import { IS_SEALED, SEALED, nodeView, problemView, WELL } from "../status-views.ts";
import { actorOf, homeFixture, pageOf } from "./home-fixture.ts";

const DAY = 86_400_000;

async function shown(prepare: (given: ReturnType<typeof homeFixture>) => void): Promise<readonly Block[]> {
  const given = homeFixture();
  prepare(given);
  await updateHome(given.keeper, given.item());
  return given.published[0]?.blocks ?? [];
}

function actionsOf(blocks: readonly Block[]): readonly string[] {
  return [...pageOf(blocks).matchAll(/"action_id":"(?<id>[^"]+)"/gu)].map(({ groups }) => groups?.["id"] ?? "");
}

describe("a gate in Home", () => {
  it("says the exact call, why it is safe, what it costs and what proves success, and can be decided there", async () => {
    const blocks = await shown(({ happen }) => happen("R1", started("R1"), ...gateOpened()));
    const page = pageOf(blocks);
    expect(page).toContain("PUT sys/step-down on vault-0");
    expect(page).toContain("3 voters, 3 healthy");
    expect(page).toContain("No leader for some seconds.");
    expect(page).toContain("Another node says that it leads.");
    expect(page).toContain("Waiting for you");
    expect(page).toContain('"value":"R1:step_down.1"');
    expect(actionsOf(blocks)).toEqual(expect.arrayContaining([ACTIONS.approve, ACTIONS.reject]));
  });

  it("says what changed since the plan before, which plan it is, and that there are more facts", async () => {
    const { plan } = gate();
    const preconditions = Array.from({ length: 7 }, (_, at) => ({
      name: `f${at}`,
      ok: true,
      value: at,
      text: `fact ${at}`,
    }));
    const change = { differences: ["voters: 3, now 2"], plan: { ...plan, preconditions } };
    const page = pageOf(await shown(({ happen }) => happen("R1", started("R1"), ...gateOpened(change))));
    expect(page).toContain("changed since the plan that was shown before: voters: 3, now 2");
    expect(page).toContain("_3 more facts are in the gate's own message_");
    expect(page).toContain("plan `cdcdcdcdcdcd`");
  });

  it("asks for the cluster's name where that must be typed", async () => {
    const blocks = await shown(({ happen }) => happen("R1", started("R1"), ...gateOpened(TYPED)));
    expect(actionsOf(blocks)).toContain(ACTIONS.confirmGate);
    expect(actionsOf(blocks)).not.toContain(ACTIONS.approve);
  });

  it("links the gate's own message, and fetches its permalink once", async () => {
    const { fixture, keeper, item, published, messages, happen } = homeFixture();
    happen("R1", started("R1"), ...gateOpened());
    await messages.put({ key: KEYS.gate("R1", "step_down.1"), channel: "C0INCIDENTS", ts: "1.000200", digest: "live" });
    const opened = item();
    await updateHome(keeper, opened);
    expect(pageOf(published[0]?.blocks)).toContain(
      "<https://example.slack.com/archives/C0INCIDENTS/p1000200|Open the gate>",
    );
    fixture.now += 10_000;
    await updateHome(keeper, opened);
    expect(fixture.links).toBe(1);
  });

  const others = [
    { name: "the starter", actor: actorOf("alice", "approver") },
    { name: "a responder", actor: actorOf("bob", "responder") },
    { name: "a viewer", actor: actorOf("bob", "viewer") },
  ];
  it.each(others)("is not offered to $name", async ({ actor }) => {
    const blocks = await shown(({ fixture, happen }) => {
      fixture.actor = actor;
      happen("R1", started("R1"), ...gateOpened());
    });
    expect(actionsOf(blocks)).not.toContain(ACTIONS.approve);
    expect(pageOf(blocks)).toContain("Nothing is waiting for you");
    expect(pageOf(blocks)).toContain("waits for approval");
  });

  const changes = [
    { name: "a group that the person is not of", change: { groups: ["dba"] } },
    {
      name: "the person's own yes",
      change: { votes: [{ by: { id: "bob", name: "bob" }, at: T0 + 4000 }], approvals: 2 },
    },
    { name: "its end", change: { expiresAt: T0 + 30_000 } },
  ];
  it.each(changes)("is not offered because of $name", async ({ change }) => {
    const blocks = await shown(({ happen }) => happen("R1", started("R1"), ...gateOpened(change)));
    expect(actionsOf(blocks)).not.toContain(ACTIONS.approve);
  });

  it("is offered to somebody of the group that it requires", async () => {
    const blocks = await shown(({ fixture, happen }) => {
      fixture.actor = actorOf("bob", "approver", { groups: ["dba"] });
      happen("R1", started("R1"), ...gateOpened({ groups: ["dba"] }));
    });
    expect(actionsOf(blocks)).toContain(ACTIONS.approve);
  });
});

describe("many gates", () => {
  it("are all counted, whatever else waits longer", async () => {
    const blocks = await shown(({ happen }) => {
      for (let at = 0; at < 50; at++) happen(`S${at}`, started(`S${at}`), ...stuck());
      for (let at = 0; at < 10; at++) happen(`R${at}`, started(`R${at}`), ...gateOpened());
    });
    expect(actionsOf(blocks).filter((id) => id === ACTIONS.approve)).toHaveLength(6);
    expect(pageOf(blocks)).toContain("and 4 more gates");
  });
});

describe("what else waits", () => {
  it("is offered to the person in charge: work, and a step that failed", async () => {
    const blocks = await shown(({ fixture, happen }) => {
      fixture.actor = actorOf("alice", "responder");
      happen("R1", started("R1"), ...manualBegun());
      happen("R2", started("R2"), ...stuck());
    });
    const turn = pageOf(blocks.filter((block) => pageOf([block]).includes("*Your turn*")));
    expect(turn).toMatch(/Unseal.*vault-2.*Failed: /u);
  });

  it.each(["viewer", "responder", "admin"] as const)("is only seen by another %s", async (role) => {
    const blocks = await shown(({ fixture, happen }) => {
      fixture.actor = actorOf("carol", role);
      happen("R1", started("R1"), ...manualBegun());
    });
    expect(pageOf(blocks)).not.toContain("*Your turn*");
    expect(pageOf(blocks)).toContain("*Open runs*");
  });
});

describe("what there is to know", () => {
  it("says which clusters are well, and what is wrong with the others", async () => {
    const page = async (view: ClusterStatusView | undefined) =>
      pageOf(
        await shown(({ fixture }) => {
          fixture.facts = view;
        }),
      );
    expect(await page(WELL)).toContain("*prod* :white_check_mark: Healthy · `vault-0` is active");
    expect(await page(SEALED)).toContain(
      `*prod* :warning: *Degraded* · \`vault-0\` is active\\n:rotating_light: ${IS_SEALED}`,
    );
    const problems = [...SEALED.problems, problemView("It rains."), problemView("It snows.")];
    expect(await page({ ...SEALED, problems })).toContain(`${IS_SEALED} · and 2 more`);
    expect(await page(undefined)).toContain(":grey_question: *prod* its state is unknown");
  });

  it("shows what a job reports, with its error", async () => {
    const common = { cluster: "prod", at: T0, maxAgeMs: DAY, why: undefined, newest: undefined } as const;
    const page = pageOf(
      await shown(({ fixture }) => {
        fixture.backups = [
          { ...common, name: "paused", newest: { at: T0 }, state: "fresh", report: { trouble: "it is suspended" } },
          { ...common, name: "auto", state: "unknown", report: { trouble: "it failed: <!here>" } },
          { ...common, name: "new", state: "missing", report: { trouble: undefined } },
        ];
      }),
    );
    expect(page).toMatch(/:warning: \*prod\* `paused` reports a success at .+; it is suspended/u);
    expect(page).toContain("`auto` its last success is not known; it failed: &lt;!here&gt;");
    expect(page).toContain(":x: *prod* `new` reports no success yet");
  });

  it("shows stale backups before fresh ones, and says why one cannot be read", async () => {
    const common = { cluster: "prod", at: T0, maxAgeMs: DAY, why: undefined } as const;
    const newest = { at: T0, bytes: 1 };
    const page = pageOf(
      await shown(({ fixture }) => {
        fixture.backups = [
          { ...common, name: "fresh-one", newest, state: "fresh" },
          { ...common, name: "unread", newest: undefined, state: "unknown", why: "no answer in 5s" },
          { ...common, name: "old-one", newest, state: "stale" },
          { ...common, name: "none", newest: undefined, state: "missing", ignored: "ignored: 1 file" },
        ];
      }),
    );
    const order = [
      "`none` there is none; ignored: 1 file",
      "`old-one`",
      "`unread` cannot be read: no answer in 5s",
      "`fresh-one`",
    ];
    const positions = order.map((text) => page.indexOf(text));
    expect(positions.every((at) => at > 0)).toBe(true);
    expect(positions).toEqual([...positions].sort((left, right) => left - right));
    expect(page).toContain("older than the allowed 1d");
  });

  it("shows the drills that are due and no other", async () => {
    const common = { everyMs: 90 * DAY, runbook: "sealed-node" };
    const page = pageOf(
      await shown(({ fixture }) => {
        fixture.drills = [
          { ...common, title: "Due drill", lastAt: T0 - 91 * DAY, dueAt: T0 - DAY },
          { ...common, title: "Later drill", lastAt: T0, dueAt: T0 + 90 * DAY },
          { ...common, title: "Undated drill", lastAt: undefined, dueAt: undefined },
        ];
      }),
    );
    expect(page).toContain("Due drill");
    expect(page).toContain("`/vault runbook sealed-node --drill`");
    expect(page).not.toContain("Later drill");
    expect(page).not.toContain("Undated drill");
  });

  it("lets no foreign text be markup", async () => {
    const page = pageOf(
      await shown(({ happen }) =>
        happen("R1", started("R1", { surface: "cli" }, "<!channel> *bold*"), ...stuck("<@U0BOB>")),
      ),
    );
    expect(page).not.toContain("<!channel>");
    expect(page).not.toContain("<@U0BOB>");
  });
});

describe("the runbooks", () => {
  it("are buttons when they are few", async () => {
    const blocks = await shown(() => {});
    expect(pageOf(blocks)).toContain(`"action_id":"${ACTIONS.pickRunbook}"`);
    expect(pageOf(blocks)).toContain('"value":"sealed-node"');
  });

  it("are searched when they are many", async () => {
    const blocks = await shown(({ fixture }) => fill(fixture.catalog, 200));
    expect(pageOf(blocks)).toContain('"type":"external_select"');
    expect(pageOf(blocks)).toContain("201 available");
  });

  it.each([
    ["viewer", false],
    ["responder", true],
  ] as const)("are offered to a %s: %s", async (role: Role, offered) => {
    const blocks = await shown(({ fixture }) => {
      fixture.actor = actorOf("carol", role);
    });
    expect(actionsOf(blocks).includes(ACTIONS.pickRunbook)).toBe(offered);
  });
});

function fill(catalog: Map<string, { runbook: Runbook }>, count: number): void {
  for (let at = 0; at < count; at++) {
    const id = `runbook-${at}`;
    catalog.set(id, {
      runbook: { ...runbook, id, title: `${"Long title ".repeat(12)}${at}`, meaning: "m".repeat(3000) },
    });
  }
}

describe("a night with everything at once", () => {
  it("stays within Slack's limits with 200 waiting runs, 20 clusters and 200 runbooks of long text", async () => {
    const clusters = Array.from({ length: 20 }, (_, at) => ({ name: `cluster-${at}-${"x".repeat(60)}` }));
    const given = homeFixture({ clusters: clusters as never });
    const { fixture, keeper, item, published, happen } = given;
    fill(fixture.catalog, 200);
    fixture.facts = {
      ...SEALED,
      problems: Array.from({ length: 20 }, () => problemView("long ".repeat(100))),
      nodes: Array.from({ length: 7 }, (_, at) => nodeView(`${"node".repeat(15)}${at}`, "sealed")),
    };
    fixture.backups = Array.from({ length: 40 }, (_, at) => ({
      cluster: "prod",
      name: `backup-${at}`,
      at: T0,
      newest: undefined,
      maxAgeMs: DAY,
      state: "unknown" as const,
      why: "<&>".repeat(300),
    }));
    fixture.drills = Array.from({ length: 40 }, (_, at) => ({
      runbook: `runbook-${at}`,
      title: "&".repeat(140),
      everyMs: DAY,
      lastAt: undefined,
      dueAt: T0,
    }));
    for (let at = 0; at < 200; at++)
      happen(
        `R${at}`,
        started(`R${at}`, { surface: "cli" }, `${"&".repeat(120)}${at}`),
        ...(at % 2 === 0 ? gateOpened() : stuck("<".repeat(3000))),
      );
    await updateHome(keeper, item());
    const blocks = published[0]?.blocks ?? [];
    expect(blocks.length).toBeLessThanOrEqual(100);
    const fitted = fitView({ type: "modal", title: { type: "plain_text", text: "Home" }, blocks: [...blocks] });
    const bare = (page: string): string => page.replaceAll(/,"(?:verbatim|emoji)":true/gu, "");
    expect(bare(pageOf(fitted.blocks as Block[])) === bare(pageOf(blocks))).toBe(true);
    expect(new TextEncoder().encode(pageOf(blocks)).length).toBeLessThan(250_000);
  });
});

describe("a broken runbook", () => {
  it("is named in Home with its position", async () => {
    const finding = { file: "notes.yaml", line: 3, column: 8, rule: "invalid-value", message: "no steps" };
    const broken = [{ id: "notes", file: "notes.yaml", alerts: [], findings: [finding] }];
    const given = homeFixture({ files: { isLoaded: () => true, broken: () => broken } });
    await updateHome(given.keeper, given.item());
    expect(pageOf(given.published[0]?.blocks ?? [])).toContain("`notes` cannot be started: `notes.yaml:3:8: no steps");
  });
});
