import { expect, it } from "@jest/globals";
import { limitChanges, searchChanges } from "../../src/vocabulary/search-changes.ts";
import { call, createTraffic } from "../diagnosis/audit/audit-traffic.ts";

const writeOf = (caller, path) => ({ caller, operation: "update", path, says: path, events: [], isPinned: false });
const routine = Array.from({ length: 50 }, (_, index) => writeOf("ci", `secret/data/build-${index}`));
const rare = writeOf("ci", "secret/data/orders");

it("folds routine writes into the newest, and finds each of them by a word", () => {
  const folded = searchChanges([...routine, rare], []);

  expect(folded.map(({ path }) => path)).toEqual([routine[0].path, rare.path]);
  expect(folded[0].says).toContain("49");
  expect(searchChanges([...routine, rare], ["secret/build-17"])).toEqual([routine[17]]);
});

it("folds neither a write that is an event, nor a deletion among writes", () => {
  const unusual = [
    { ...routine[1], events: ["policy"] },
    { ...routine[2], operation: "delete" },
  ];

  expect(searchChanges([...routine, ...unusual], []).slice(1)).toEqual(unusual);
});

it("keeps the rare write in a short list, although it is the oldest", () => {
  expect(limitChanges([...routine, rare], 2)).toEqual([routine[0], rare]);
});

it("remembers a rare write after thousands of routine ones", () => {
  const traffic = createTraffic();
  traffic.add(call("operator", "update", rare.path));
  traffic.repeat(2000, (index) => [call("ci", "update", `secret/data/build-${index}`)], 10);

  expect(traffic.audit().activity.changes.map(({ path }) => path)).toContain(rare.path);
});
