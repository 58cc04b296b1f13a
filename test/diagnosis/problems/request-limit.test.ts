import { expect, it } from "@jest/globals";
import { requestLimit } from "../../../src/diagnosis/problems/request-limit.ts";
import { found, NOW } from "../cluster-state.ts";

const refusal = { path: "sys/leader", reason: "rate-limited", retryable: true, message: "too many" } as const;
const nodes = { "vault-0": { view: { refusals: [{ ...refusal, obstacle: undefined }] } } };

const limited = (names: readonly string[], refusing: readonly string[]) => {
  const lately = Object.fromEntries(refusing.map((name) => [name, { count: 9, since: NOW, until: NOW }]));
  return { nodes, last: { limits: { at: NOW, value: { leader: "vault-0", names, refused: {}, lately } } } };
};

it.each([
  { name: "nobody knows which", sketch: { nodes }, detail: "at vault-0" },
  { name: "there is one limit only", sketch: limited(["global"], []), detail: "it is global, at vault-0" },
  { name: "one of several refused", sketch: limited(["a", "b"], ["b"]), detail: "it is b, at vault-0" },
])("names the limit that refuses us, when $name", ({ sketch, detail }) => {
  expect(found(requestLimit, sketch)).toEqual([["", detail]]);
});

it("is not there for a limit that refuses others", () => {
  expect(found(requestLimit, { ...limited(["global"], ["global"]), nodes: {} })).toEqual([]);
});
