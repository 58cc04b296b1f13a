import { expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { evaluateCluster } from "../../../src/diagnosis/evaluation/evaluate.ts";
import type { Problem } from "../../../src/diagnosis/evaluation/problem.ts";
import { PROBLEMS } from "../../../src/diagnosis/problems/index.ts";
import { buildStatusView } from "../../../src/diagnosis/views/status-view.ts";
import { tailor } from "../../../src/vocabulary/cluster-setup.ts";
import { siteOf } from "../../../src/vocabulary/site.ts";
import { buildClusterState, member, type NodeSketch } from "../cluster-state.ts";

/** For each trait of a cluster, the words that must never appear in its advice. */
const FOREIGN = {
  shamir: /KMS|auto-unseal|recovery key/iu,
  transit: /key share|shamir/iu,
  hosts: /\bpods?\b|kubectl|kubernetes/iu,
  kubernetes: /systemctl/u,
  vault: /\bbao (?!namespace)[a-z]/u,
  openbao: /(?:^|[`"]|-- )vault [a-z]/mu,
};

const SETUPS = (["shamir", "transit"] as const).flatMap((seal) =>
  (["hosts", "kubernetes"] as const).flatMap((platform) =>
    (["vault", "openbao"] as const).map((product) => ({ seal, platform, product })),
  ),
);
type Setup = (typeof SETUPS)[number];

function foreignAdvice(setup: Setup, sketches: readonly NodeSketch[], problems: readonly Problem[]): readonly string[] {
  const nodes = Object.fromEntries(
    sketches.map((each, index) => [
      `vault-${index}`,
      typeof each === "string" ? each : { ...each, seal: { type: setup.seal } },
    ]),
  );
  const members = Object.keys(nodes).map((name) => member(name));
  const layout = { storage: "raft", seal: { type: setup.seal, isAuto: setup.seal !== "shamir" } };
  const state = buildClusterState({ nodes, facts: { product: setup.product, members, layout } });
  const pods = setup.platform === "kubernetes" ? { existing: undefined } : undefined;
  const { evaluation } = evaluateCluster(problems, { ...state, pods }, undefined);
  const kubernetes = pods && { namespace: "secrets", statefulSet: "server", dataVolume: "data" };
  const view = buildStatusView({ ...evaluation, site: siteOf({}, { nodes: state.nodes, kubernetes }) });
  const texts = [
    ...[...evaluation.problems, ...evaluation.consequences].flatMap(({ says, helps }) => [says, helps]),
    ...view.doNot,
    ...[view.next ?? []]
      .flat()
      .flatMap(({ title, advice, where, command, warning }) => [title, advice, where, command, warning]),
    ...view.nodes.map(({ detail }) => detail),
  ];
  const patterns = [/<\//u, ...Object.values(setup).map((trait) => FOREIGN[trait])];
  return texts.filter((text) => patterns.some((pattern) => pattern.test(text)));
}

it.each(SETUPS)("no problem has advice for another setup than $seal, $platform, $product", (setup) => {
  // A problem whose subject is the KMS, key shares or pods occurs only where there are such.
  const possible = PROBLEMS.filter(
    ({ name, needs }) => !needs.includes("delivery") && !/^kms-|^key-service|^seal-backend|-shares$|-pods$/u.test(name),
  );
  const found = possible.flatMap((problem) =>
    foreignAdvice(setup, [{}, {}, {}], [{ ...problem, needs: [], find: () => [{ node: "vault-1" }] }]),
  );

  expect(found).toEqual([]);
});

it("no state of the nodes brings advice for another setup", async () => {
  const states = (["standby", "sealed", "removed", "uninitialized"] as const).map((state) => ({ state }));
  const node = fc.constantFrom<NodeSketch>({}, {}, "closed", "silent", "unreached", ...states);
  await fc.assert(
    fc.property(fc.constantFrom(...SETUPS), fc.tuple(node, node, node), (setup, nodes) => {
      expect(foreignAdvice(setup, nodes, PROBLEMS)).toEqual([]);
    }),
    { seed: 1, numRuns: 600 },
  );
});

it("keeps the advice for every seal while the seal is not known", () => {
  expect(tailor("a<shamir> b</shamir><auto-unseal> c</auto-unseal> <node>", {})).toBe("a b c <node>");
});
