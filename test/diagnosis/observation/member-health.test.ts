import { describe, expect, it } from "@jest/globals";
import { autopilotReport, evaluateMember } from "../../../src/diagnosis/facts/members.ts";
import { autopilotServer, autopilotState } from "../../exporter/cluster-fixture.ts";
import { NOW } from "../cluster-state.ts";

const LAGS = { healthy: false, lastIndex: 7500 };
const unsealed = (index: number, standsSince?: number) => ({ isUnsealed: true, progress: { index, standsSince } });
const GONE = { isUnsealed: false, progress: undefined };

describe("beside a leader at index 10 000, a member is", () => {
  it.each([
    ["healthy", "autopilot and the node agree", {}, unsealed(10_000)],
    ["healthy", "autopilot only has an old index of it", LAGS, unsealed(9990)],
    ["healthy", "its index stood still for a moment", {}, unsealed(9999, NOW - 100)],
    ["healthy", "it is no configured node, and autopilot says so", {}, { progress: undefined }],
    ["doubtful", "it is no configured node, and seems to lag", LAGS, { progress: undefined }],
    ["doubtful", "it really lags", LAGS, unsealed(8000)],
    ["doubtful", "it is in an earlier term", { ...LAGS, lastTerm: 0 }, unsealed(9990)],
    ["doubtful", "the leader has not heard of it for 15 s", { ...LAGS, lastContactMs: 15_000 }, unsealed(9990)],
    ["doubtful", "it has ended, and autopilot has not noticed", {}, GONE],
    ["lost", "it has ended, and autopilot has noticed", { healthy: false }, GONE],
    ["lost", "it gets no data, whatever autopilot says", {}, unsealed(9990, NOW - 10_000)],
  ])("%s when %s", (health, _, reported, own) => {
    const state = autopilotState([
      autopilotServer("vault-0", { status: "leader", lastIndex: 10_000 }),
      autopilotServer("vault-1", { lastIndex: 10_000, ...reported }),
    ]);

    expect(evaluateMember(autopilotReport(state, "id-vault-1"), own, NOW)).toBe(health);
  });
});
