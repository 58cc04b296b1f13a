import { describe, expect, it } from "@jest/globals";
import type { AuditedRequest } from "../../../src/audit-log/activity/audited-request.ts";
import type { LoginCounts } from "../../../src/audit-log/events/setup-period.ts";
import { UsageTracker } from "../../../src/audit-log/events/usage-tracker.ts";
import type { AuditEvidence } from "../../../src/diagnosis/audit/audit-evidence.ts";
import { auditLogFamilies } from "../../../src/exporter/audit-log-families.ts";

const MINUTE = 60_000;
const BY_ROOT = { caller: "root", isRoot: true, operation: "read", path: "sys/auth" };
const ENABLING = { ...BY_ROOT, operation: "update", path: "sys/audit/file" };
const BY_APP = { caller: "app", isRoot: false, operation: "read", path: "secret/app" };

/** An audit log, a store, and a server that reads the whole log whenever it starts. */
function createInstallation(stored = new Map<string, string>()) {
  const state = { now: Date.UTC(2027, 0, 4), counts: { logins: 1, loginFailures: 0 } as LoginCounts };
  const records = {
    get: async (key: string) => stored.get(key),
    put: async (key: string, text: string) => stored.set(key, text),
  };
  const log: AuditedRequest[] = [];
  let server: UsageTracker | undefined;
  return {
    state,
    send: (fields: Partial<AuditedRequest>, afterMs = MINUTE) => {
      const at = (state.now += afterMs);
      const request = { at, address: "192.0.2.1", namespace: "", mount: "sys/", outcome: "success", ...fields };
      log.push(request as AuditedRequest);
      server?.add(request as AuditedRequest);
    },
    start: async () => {
      state.now += 1000;
      server = new UsageTracker({ cluster: "prod", clock: { now: () => state.now }, loginCounts: () => state.counts });
      await server.sync(records);
      for (const request of log) server.add(request);
    },
    stop: async () => {
      await server?.sync(records);
      server = undefined;
    },
    listed: () => server?.current().events.map(({ kind }) => kind),
    alerting: () =>
      auditLogFamilies({ sources: new Map(), activity: { usage: server?.current() } } as unknown as AuditEvidence)
        .flatMap(({ samples }) => samples)
        .flatMap(({ labels, value }) => (value > 0 ? (labels?.["event"] ?? []) : [])),
  };
}

describe("the events of the setup", () => {
  it("are listed but raise no alert, also after a restart, unlike a root token during that restart", async () => {
    const { send, start, stop, listed, alerting } = createInstallation();
    send(ENABLING);
    send(BY_ROOT);

    await start();
    expect([alerting(), new Set(listed())]).toEqual([[], new Set(["root-token", "audit-device"])]);
    await stop();
    await start();
    expect(alerting()).toEqual([]);
    await stop();
    send(BY_ROOT, 1);
    await start();

    expect(alerting()).toEqual(["root-token"]);
  });

  it("include enabling the first audit device after the start, but no later device", async () => {
    const { send, start, alerting } = createInstallation();
    await start();

    send(BY_APP, 3 * 24 * 60 * MINUTE);
    send(ENABLING, 5);
    expect(alerting()).toEqual([]);
    send({ ...ENABLING, path: "sys/audit/second" });

    expect(alerting()).toEqual(["root-token", "audit-device"]);
  });

  it.each([BY_ROOT, { ...ENABLING, operation: "delete" }])(
    "do not include a log that begins with %j",
    async (first) => {
      const { send, start, alerting } = createInstallation();
      await start();

      send(first);

      expect(alerting()).toContain("root-token");
    },
  );

  it("include the script that runs after the start, but a login that fails later hides nothing", async () => {
    const { state, send, start, stop, alerting } = createInstallation();
    const failing = { logins: 0, loginFailures: 1 };
    state.counts = failing;
    await start();

    send(BY_ROOT);
    expect(alerting()).toEqual([]);
    send(BY_ROOT);
    state.counts = { ...failing, logins: 1 };
    expect(alerting()).toEqual([]);
    await stop();
    state.counts = failing;
    await start();
    send(BY_ROOT);

    expect(alerting()).toEqual(["root-token"]);
  });

  it("end after an hour if the login never works", async () => {
    const { state, send, start, alerting } = createInstallation();
    state.counts = { logins: 0, loginFailures: 1 };
    await start();

    send(BY_ROOT, 61 * MINUTE);

    expect(alerting()).toEqual(["root-token"]);
  });

  it.each([JSON.stringify({ events: [], load: { requests: [], leases: [] }, at: 1 }), "{"])(
    "do not include a root token during an upgrade, or with a damaged record: %s",
    async (record) => {
      const { send, start, alerting } = createInstallation(new Map([["audit-events:prod", record]]));
      send(BY_ROOT);

      await start();

      expect(alerting()).toEqual(["root-token"]);
    },
  );
});
