import { describe, expect, it } from "@jest/globals";
import { clusterState, describeCluster } from "../../../src/slack/render/cluster-status.ts";
import { IS_SEALED, SEALED, nodeView, problemView, WELL } from "../status-views.ts";

describe("how a cluster stands", () => {
  it("is shown at a glance, with the terminal's wording", () => {
    const warned = {
      ...WELL,
      condition: "Degraded" as const,
      state: "Degraded, 1 warning",
      problems: [problemView("x", { severity: "warning" })],
    };
    expect([WELL, warned, SEALED].map(clusterState)).toEqual([
      ":white_check_mark: Healthy",
      ":warning: Degraded, 1 warning",
      ":warning: *Degraded*",
    ]);
  });

  it("names what is wrong, and first the node that is not well", () => {
    expect(describeCluster(SEALED).split("\n")).toEqual([
      ":warning: *Degraded*",
      `:rotating_light: ${IS_SEALED}`,
      "vault-2 *sealed* (seal shamir: 1 of 3 key shares entered), vault-0 active, vault-1 standby",
    ]);
  });

  it("counts what is too much", () => {
    const nodes = Array.from({ length: 20 }, (_, index) =>
      nodeView(`vault-${index}`, index === 19 ? "unreachable" : "standby"),
    );
    const problems = Array.from({ length: 5 }, (_, index) => problemView(`Problem ${index}.`));
    const text = describeCluster({ ...SEALED, nodes, problems });
    expect(text).toContain("Problem 2.\nand 2 more\nvault-19 *unreachable*, vault-0 standby");
    expect(text).toContain("and 13 more");
  });
});
