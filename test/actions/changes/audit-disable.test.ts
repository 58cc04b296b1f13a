import { describe, expect, it } from "@jest/globals";
import { inOrder } from "../../support/text-matchers.ts";
import { bindAction, changed } from "../bind-action.ts";
import { createFakeCluster, type FakeCluster } from "../fake-cluster.ts";
import { replicating } from "../replicating.ts";

const disable = bindAction("vault.audit-disable", { device: "file" });
const well = (): FakeCluster => createFakeCluster(["active", "standby", "standby"]);
const withDevices = (...paths: readonly string[]): FakeCluster =>
  changed(
    well(),
    (fake) =>
      void fake.answers.set("sys/audit", { data: Object.fromEntries(paths.map((path) => [path, { type: "file" }])) }),
  );

describe("vault.audit-disable", () => {
  it("names the remaining devices, and asks approvers to check each", async () => {
    const facts = await disable.facts(well());
    expect(facts.filter(({ ok }) => !ok)).toEqual([]);
    expect(facts.map(({ name, value }) => [name, value]).slice(2, 6)).toEqual([
      ["device", { path: "file/", type: "file" }],
      ["another", ["socket/"]],
      ["writes", true],
      ["by-api", "free"],
    ]);
    expect(facts.find(({ name }) => name === "another")?.text).toContain("check that each log grows");
  });

  it("warns the approvers while a device fails to write, because it may be the one that is left", async () => {
    const fake = well();
    const pause = async (): Promise<void> => {
      await new Promise(setImmediate);
      fake.streams.set("sys/metrics", "vault_audit_sink_failure 3\n");
    };
    const { text } = await bindAction("vault.audit-disable", { device: "file" }, { pause }).fact(fake, "another");
    expect(text).toMatch(inOrder("Unless socket/", "refuses EVERY request"));
  });

  it.each([
    { replication: "performance", local: "socket/", breaks: ["shared"] },
    { replication: "performance", local: "file/", breaks: [] },
    { replication: "dr", local: "socket/", breaks: [] },
  ])("counts only shared devices where that matters: %j", async ({ replication, local, breaks }) => {
    const fake = well();
    const devices = ["file/", "socket/"].map((path) => [path, { type: "file", local: path === local }]);
    fake.answers.set("sys/audit", { data: Object.fromEntries(devices) });
    expect(await disable.broken(replicating(fake, { [replication]: "primary" }))).toEqual(breaks);
  });

  const refusals: readonly { name: string; fake: () => FakeCluster; breaks: string[] }[] = [
    { name: "it is the only device", fake: () => withDevices("file/"), breaks: ["another"] },
    { name: "there is no such device", fake: () => withDevices("socket/", "syslog/"), breaks: ["device"] },
    {
      name: "an audited read is not answered",
      fake: () => changed(well(), (it) => void it.answers.set("auth/token/lookup-self", undefined)),
      breaks: ["writes"],
    },
    {
      name: "the server's configuration file declares it",
      fake: () =>
        changed(
          well(),
          (it) => void it.answers.set("sys/config/state/sanitized", { data: { audits: [{ path: "file/" }] } }),
        ),
      breaks: ["by-api"],
    },
  ];

  it.each(refusals)("is refused when $name", async ({ fake, breaks }) => {
    expect(await disable.broken(fake())).toEqual(breaks);
  });

  it("is let pass, and said, where the configuration cannot be seen", async () => {
    const fake = changed(well(), (it) => void it.answers.set("sys/config/state/sanitized", undefined));
    expect(await disable.fact(fake, "by-api")).toMatchObject({ ok: true, value: "unseen" });
  });

  it.each([
    { name: "the only device", fake: () => withDevices("file/") },
    { name: "a device that is gone: the server would answer that well", fake: () => withDevices("a/", "b/") },
  ])("calls nothing for $name", async ({ fake }) => {
    const on = fake();
    await expect(disable.perform(on)).rejects.toMatchObject({ reason: "refused" });
    expect(on.changes).toEqual([]);
  });

  it("is proven by the list, not by the response", async () => {
    const fake = Object.assign(well(), { lies: true });
    expect(await disable.perform(fake)).toEqual({ disabled: "file" });
    expect(await disable.probe(fake)).toEqual({
      verdict: "not-done",
      evidence: "audit devices on vault-0: file/, socket/",
    });
    fake.lies = false;
    await disable.perform(fake);
    expect(await disable.probe(fake)).toEqual({ verdict: "done", evidence: "audit devices on vault-0: socket/" });
  });

  it("is unknown without a leader", async () => {
    expect(await disable.probe(createFakeCluster(["standby", "standby"]))).toMatchObject({ verdict: "unknown" });
  });
});
