/* The evaluator is held to the servers' own decisions. */
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { findDecidingRules } from "../../../src/diagnosis/policies/match-rules.ts";
import { mergeCapabilities, parsePolicy } from "../../../src/diagnosis/policies/parse-policy.ts";
import { possibleReleases } from "../../../src/diagnosis/policies/releases.ts";
import { rulesOf } from "../../../src/diagnosis/policies/rules.ts";
import { entityById, groupById } from "../../../src/vault/endpoints/identity.ts";
import { createDice } from "../../support/dice.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { randomPath, randomPolicy } from "./random-policies.ts";

const [TOKENS, PATHS] = [250, 20];

describeOnBoth(["vault", "openbao"], "the policy evaluator", (product) => {
  let cluster, identity, templates;

  async function call(method: string, path: string, body?: object) {
    const response = await cluster.call(cluster.nodes[0], method, path, body);
    if (response.statusCode >= 300) throw new Error(`${path}: ${JSON.stringify([response.body, body])}`);
    return response.body;
  }

  beforeAll(async () => {
    cluster = await openBaoForTest({ product, nodes: 1, tls: false });
    const { accessor } = (await call("GET", "sys/auth")).data["token/"];
    const { id } = (await call("POST", "identity/entity", { name: "blue", metadata: { team: "a" } })).data;
    const alias = { name: "ab", canonical_id: id, mount_accessor: accessor, custom_metadata: { tier: "b" } };
    await call("POST", "identity/entity-alias", alias);
    const inner = (await call("POST", "identity/group", { name: "b", member_entity_ids: [id] })).data.id;
    await call("POST", "identity/group", { name: "outer", member_group_ids: [inner], metadata: { area: "ab" } });
    await call("POST", "auth/token/roles/with-entity", { allowed_entity_aliases: ["ab"] });
    const read = async ({ path, response }) => response.parse(await call("GET", path));
    const entity = await read(entityById(id));
    identity = { entity, groups: await Promise.all(entity.groupIds.map(async (each) => await read(groupById(each)))) };
    templates = [
      "name",
      "metadata.team",
      "metadata.none",
      "aliases.other.name",
      "groups.names",
      ...["name", "custom_metadata.tier", "metadata.none"].map((field) => `aliases.${accessor}.${field}`),
    ]
      .map((field) => `entity.${field}`)
      .concat(`groups.ids.${inner}.name`, "groups.names.outer.metadata.area", "groups.names.none.name")
      .flatMap((name) => [`{{identity.${name}}}`, `{{ identity.${name} }}`]);
  });
  afterAll(async () => await cluster[Symbol.asyncDispose]());

  it("agrees with sys/capabilities on 5,000 random cases", async () => {
    const dice = createDice(1);
    const namespaces = product === "openbao" ? ["", "", "team/"] : [""];
    if (product === "openbao") await call("POST", "sys/namespaces/team");
    const [release] = possibleReleases({ product, version: (await call("GET", "sys/health")).version });
    const [disagreements, granted] = [[], []];
    for (let round = 0; round < TOKENS; round++) {
      const namespace = dice.pick(namespaces);
      const sources = Array.from({ length: dice.between(1, 3) }, () => randomPolicy(dice, templates));
      const policies = sources.map((source, index) => ({ ...parsePolicy(source), name: `p${index}`, namespace }));
      for (const [index, policy] of sources.entries())
        await call("PUT", `${namespace}sys/policies/acl/p${index}`, { policy });
      const hasEntity = namespace === "" && dice.chance(0.7);
      const { auth } = await call("POST", `${namespace}auth/token/create${hasEntity ? "/with-entity" : ""}`, {
        policies: policies.map(({ name }) => name),
        no_default_policy: true,
        ...(hasEntity && { entity_alias: "ab" }),
      });
      const paths = new Set<string>();
      while (paths.size < PATHS) paths.add(randomPath(dice));
      const { data } = await call("POST", `${namespace}sys/capabilities`, {
        token: auth.client_token,
        paths: [...paths],
      });
      const rules = rulesOf(policies, hasEntity ? identity : "none", Date.now()).filter(({ applies }) => applies);
      for (const path of paths) {
        // The capabilities endpoint evaluates every path as if it were a LIST request.
        const held = mergeCapabilities(
          findDecidingRules(rules, { path: namespace + path, operation: "list", release }),
        );
        const [ours, theirs] = [held.length === 0 ? ["deny"] : held, data[path]].map((each) => each.toSorted().join());
        if (ours !== theirs) disagreements.push({ path, ours, theirs, hasEntity, sources });
        if (theirs !== "deny") granted.push(path);
      }
    }

    expect(disagreements.slice(0, 3)).toEqual([]);
    expect(granted.length).toBeGreaterThan(1000);
  });
});
