import { describe, expect, it } from "@jest/globals";
import type { AuditedRequest } from "../../../src/audit-log/activity/audited-request.ts";
import { UsageTracker } from "../../../src/audit-log/events/usage-tracker.ts";
import { AuditLog } from "../../../src/config/sections/audit-log.ts";
import type { AuditEvidence } from "../../../src/diagnosis/audit/audit-evidence.ts";
import { busiestCallers } from "../../../src/diagnosis/audit/busiest-callers.ts";
import { auditLogFamilies } from "../../../src/exporter/audit-log-families.ts";

const MINUTE = 60_000;
const DAY_MINUTES = 24 * 60;
const START = Date.UTC(2027, 0, 4);

const READ: AuditedRequest = {
  at: START,
  node: "vault-0",
  caller: "checkout",
  address: "192.0.2.1",
  isRoot: false,
  operation: "read",
  namespace: "",
  path: "secret/data/checkout",
  mount: "secret/",
  mountType: "kv",
  outcome: "success",
  isLeased: false,
};

type Fields = Partial<AuditedRequest>;
const distinct = (index: number): Fields => ({ path: `secret/data/${index}` });

function createFixture(config: object = {}) {
  const stored = new Map<string, string>();
  const records = {
    get: async (key: string) => stored.get(key),
    put: async (key: string, text: string) => stored.set(key, text),
  };
  const state = { now: START, settings: AuditLog.parse(config) };
  const open = () =>
    new UsageTracker({ cluster: "prod", clock: { now: () => state.now }, settings: () => state.settings });
  let tracker = open();
  const send = (count: number, fields: Fields | ((index: number) => Fields) = {}): void => {
    for (let index = 0; index < count; index++)
      tracker.add({ ...READ, at: state.now, ...(typeof fields === "function" ? fields(index) : fields) });
  };
  return {
    state,
    stored,
    records,
    open,
    send,
    /** Time passes, with one read of checkout in each minute. */
    pass: (minutes: number, each = (): void => {}): void => {
      for (let minute = 0; minute < minutes; minute++, state.now += MINUTE) {
        send(1);
        each();
      }
    },
    sync: async () => await tracker.sync(records),
    restart: async (downMinutes = 1): Promise<void> => {
      await tracker.sync(records);
      state.now += downMinutes * MINUTE;
      tracker = open();
      await tracker.sync(records);
    },
    usage: () => tracker.current(),
    evidence: () =>
      ({ isCurrent: true, sources: new Map(), activity: { usage: tracker.current() } }) as unknown as AuditEvidence,
  };
}

describe("events", () => {
  it.each([
    ["secret/data/root/*", "secret/data/root/a/b", true],
    [" /v1/secret/data/root/ ", "secret/data/root/a", true],
    ["secret/root", "secret/data/root", true],
    ["secret/root", "secret/data/rootless", false],
    ["secret/+/db", "secret/a/db", true],
    ["secret/+/db", "secret/a/b/db", false],
    ["secret/a.b(c)-d", "secret/a.b(c)-d", true],
    ["secret/a.b", "secret/axb", false],
    ["root/*", "secret/root/a", false],
  ])("the sensitive path '%s' matches %s: %s", (pattern, path, isMatch) => {
    const { send, usage } = createFixture({ sensitivePaths: [pattern] });
    send(1, { path });
    expect(usage().events).toMatchObject(isMatch ? [{ kind: "sensitive-path", path }] : []);
  });

  it.each(["secret/*/db", "https://vault.example.org/v1/secret", ""])("refuses the sensitive path '%s'", (path) => {
    expect(AuditLog.safeParse({ sensitivePaths: [path] }).success).toBe(false);
  });

  it("follows a reload, and matches with the namespace", () => {
    const { send, usage, state } = createFixture();
    send(1, { namespace: "team/", caller: "early" });
    state.settings = AuditLog.parse({ sensitivePaths: ["team/secret/*"] });
    send(1);
    send(1, { namespace: "team/", outcome: "denied" });
    expect(usage().events).toMatchObject([{ caller: "checkout", path: `team/${READ.path}`, isDenied: true }]);
  });

  it("keeps one caller's event through another's flood", () => {
    const { send, usage, pass } = createFixture();
    send(1, { isRoot: true, caller: "once" });
    pass(1);
    send(5000, (index) => ({ ...distinct(index), isRoot: true, address: `192.0.2.${index % 200}` }));
    expect(usage().events).toHaveLength(30);
    expect(usage().events.at(-1)?.caller).toBe("once");
  });

  it("survives a restart, and counts nothing again when the log is reread", async () => {
    const { send, usage, restart } = createFixture();
    send(3, { isRoot: true });
    const { events } = usage();
    await restart();
    expect(usage().events).toEqual(events);
    send(3, { isRoot: true, at: START });
    send(1);
    expect(usage().events).toEqual(events);
    expect(usage().requests.get("secret/")?.success).toBe(1);
  });

  it("takes a time in the future as now, and forgets an event after a day", () => {
    const { send, usage, pass } = createFixture();
    send(1, { isRoot: true, at: 2 * START });
    expect(usage().events).toMatchObject([{ at: START }]);
    pass(DAY_MINUTES + 1);
    expect(usage().events).toEqual([]);
  });

  it("counts denials by their own times, and still names the caller afterwards", () => {
    const { send, usage, pass } = createFixture();
    for (const ago of [0, 200, 3, 7, 1, 64]) send(40, { outcome: "denied", at: START - ago * MINUTE });
    send(40, { outcome: "denied", path: "sys/mounts" });
    send(40, { outcome: "forwarded" });
    expect(usage().denials).toBe(120);
    pass(6);
    expect(usage()).toMatchObject({ denials: 0, events: [{ kind: "denials", path: READ.path, count: 120 }] });
  });

  it("replaces corrupt records, and gives a terminal the server's events and load", async () => {
    const { send, usage, sync, stored, open, records } = createFixture();
    stored.set("audit-events:prod", "{").set("audit-reads:prod", "[1]");
    send(5, { isRoot: true });
    await sync();
    const terminal = open();
    await terminal.sync({ get: records.get });
    expect(terminal.current()).toMatchObject({ events: [{ kind: "root-token" }], load: usage().load });
  });
});

describe("unusual reads", () => {
  const learned = () => {
    const fixture = createFixture({ unusualReads: { learnFor: "1h" } });
    fixture.pass(70);
    return fixture;
  };

  it("reports a caller that reads many secrets at once, also after a restart", async () => {
    const { send, usage, restart } = learned();
    await restart();
    send(1000, distinct);
    expect(usage().events).toMatchObject([
      { kind: "unusual-reads", caller: "checkout", path: "secret/*", count: 1000 },
    ]);
  });

  it("ignores a burst on one secret until it lasts", () => {
    const { send, usage, pass } = learned();
    pass(3, () => send(2000));
    expect(usage().events).toEqual([]);
    pass(1, () => send(2000));
    expect(usage().events).toMatchObject([{ kind: "unusual-reads", path: READ.path }]);
  });

  it("ignores a caller without a past, and takes no downtime for one", async () => {
    const { send, usage, restart, pass } = learned();
    send(1, { caller: "new" });
    await restart(120);
    pass(5, () => send(1000, (index) => ({ ...distinct(index), caller: "new" })));
    expect(usage().events).toEqual([]);
  });

  it.each(["checkout", "otherwise idle"])("learns the weekly job of %s by default, across restarts", async (caller) => {
    const { send, usage, restart, pass } = createFixture();
    const job = (reads: number) => send(reads, (index) => ({ ...distinct(index), caller }));
    pass(6 * DAY_MINUTES);
    for (const reads of [1000, 2000]) {
      job(reads);
      expect(usage().events).toEqual([]);
      pass(7 * DAY_MINUTES + 10);
      await restart();
    }
    job(21_000);
    expect(usage().events).toMatchObject([{ kind: "unusual-reads", caller }]);
  });

  it("forgets a peak after six weeks", async () => {
    const { send, usage, restart, pass } = learned();
    send(5000);
    pass(20);
    await restart(21 * DAY_MINUTES);
    pass(20);
    await restart(22 * DAY_MINUTES);
    send(1000, distinct);
    expect(usage().events).toHaveLength(1);
  });
});

describe("load", () => {
  it("puts the caller that has risen before one that is always busier", () => {
    const { send, pass, evidence } = createFixture();
    const login = { caller: "batch", path: "auth/approle/login", mount: "auth/approle/", isLeased: true };
    pass(20, () => [send(599), send(6, login)]);
    pass(5, () => [send(599), send(300, login)]);
    expect(busiestCallers(evidence(), "requests")).toMatchObject([
      { caller: "batch", path: login.path, perSecond: 5, usualPerSecond: 0.1, hasRisen: true },
      { caller: "checkout", perSecond: 10, usualPerSecond: 10, hasRisen: false },
    ]);
    expect(busiestCallers(evidence(), "requests", "secret/")).toMatchObject([{ caller: "checkout" }]);
    expect(busiestCallers(evidence(), "leases")).toMatchObject([{ caller: "batch", share: 1 }]);
    expect(busiestCallers({ ...evidence(), isCurrent: false }, "leases")).toBeUndefined();
  });

  it("finds a new busy caller among countless others, in bounded series and records", async () => {
    const { send, pass, evidence, sync, stored } = createFixture({ callerLabels: true });
    let next = 0;
    const stranger = (): Fields => ({
      caller: `c${next++}`,
      mount: `m${next}/`,
      outcome: next % 2 ? "error" : "success",
    });
    pass(3, () => send(4000, stranger));
    pass(3, () => send(4000, (index) => (index % 3 === 2 ? { caller: "loop" } : stranger())));
    await sync();
    expect(busiestCallers(evidence(), "requests")).toMatchObject([{ caller: "loop" }]);
    expect(auditLogFamilies(evidence()).flatMap(({ samples }) => samples).length).toBeLessThan(1250);
    expect(JSON.parse(stored.get("audit-reads:prod") ?? "").length).toBeLessThanOrEqual(2000);
  });
});

it.each([false, true])("names a caller in metrics only with callerLabels (%s), and never a path", (callerLabels) => {
  const { send, evidence } = createFixture({ callerLabels, sensitivePaths: ["secret/*"] });
  send(200, { outcome: "denied", isRoot: true, path: "secret/data/payroll" });
  const page = JSON.stringify(auditLogFamilies(evidence()));
  expect(page.includes("checkout")).toBe(callerLabels);
  expect(page).not.toMatch(/payroll|192\.0/u);
});
