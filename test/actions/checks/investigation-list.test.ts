import { describe, expect, it } from "@jest/globals";
import { investigationList } from "../../../src/actions/checks/investigation-list.ts";
import type { ActionServices, RevocationList } from "../../../src/actions/services.ts";
import { contextOf, settle } from "../../support/contracts/action.contract.ts";
import { textWith } from "../../support/text-matchers.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const NOW = 1_767_225_600_000;
const readList = async (services: ActionServices) =>
  await settle(
    investigationList.read(
      { ...contextOf(createFakeCluster(["unreachable"])), clock: { now: () => NOW }, services },
      { list: "leaked-ci" },
    ),
  );
const finding = (found: RevocationList | undefined): ActionServices => ({
  investigations: { find: async () => await Promise.resolve(found) },
});
const LIST: RevocationList = {
  cluster: "prod",
  digest: `sha256:${"ab".repeat(32)}`,
  madeAt: NOW - 90_999,
  items: [
    { id: 1, accessor: "kq7uJ2mB9xZcQ1", displayName: "token-ci", requests: 12 },
    { id: 2, accessor: "Zz1YbbT3m0pLkQ", displayName: "token-batch", requests: 3 },
  ],
  unresolved: 4,
};

describe("investigation.list", () => {
  it("reports a list while no node can be reached, and never an accessor", async () => {
    const result = await readList(finding(LIST));
    expect(result).toEqual({
      found: true,
      count: 2,
      digest: LIST.digest,
      names: ["1: token-ci", "2: token-batch"],
      unresolved: 4,
      requests: 15,
      made_seconds: 90,
    });
    expect(JSON.stringify(result)).not.toMatch(/kq7uJ2|Zz1Ybb/u);
  });

  it("finds none where there is none", async () => {
    expect(await readList(finding(undefined))).toMatchObject({ found: false, count: 0, digest: "" });
  });

  it("says what to configure when no lists are stored", async () => {
    expect(await readList({})).toMatchObject({
      reason: "refused",
      message: textWith("leaked-ci", "prod", "investigations.directory"),
    });
  });

  it("takes no list of another cluster", async () => {
    expect(await readList(finding({ ...LIST, cluster: "stage" }))).toMatchObject({
      reason: "invalid-answer",
      message: textWith("leaked-ci", "prod", "belongs to stage"),
    });
  });
});
