import { expect, it } from "@jest/globals";
import { createWorkloads } from "../../src/app/workloads.ts";
import { checkStatefulSets } from "../../src/config/check-stateful-sets.ts";
import { Config } from "../../src/config/schema.ts";

const kubernetes = { namespace: "prod", statefulSet: "vault" };
const at = (host: string) => ({ nodes: [{ name: "vault-0", address: `https://${host}:8200` }] });

it.each([
  ["with other nodes", at("stage.example"), ["prod", "stage"]],
  ["whose addresses are in another namespace", at("vault-0.vault-internal.stage.svc"), ["stage"]],
  ["that discovers its nodes elsewhere", { discovery: { type: "kubernetes", namespace: "stage" } }, ["stage"]],
  ["with the same nodes", at("prod.example"), []],
  ["in another Kubernetes", { ...at("stage.example"), kubernetes: { ...kubernetes, kubeconfigFile: "/stage" } }, []],
])("doubts a StatefulSet that is named again by a cluster %s", (_how, stage, doubted) => {
  const clusters = [
    { name: "prod", kubernetes, ...at("prod.example") },
    { name: "stage", kubernetes, ...stage },
  ];
  const config = Config.parse({ clusters });
  const workloadOf = createWorkloads(config, {});
  expect(["prod", "stage"].filter((name) => workloadOf(name)?.settings.doubt !== undefined)).toEqual(doubted);
  expect(checkStatefulSets(config.clusters)).toHaveLength(doubted.length);
});
