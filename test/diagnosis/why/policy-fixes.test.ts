/* P22: the fix for a denial takes nothing from any client, and gives nothing but the denied request to the caller. */
import { describe, expect, it } from "@jest/globals";
import { evaluateRequest } from "../../../src/diagnosis/policies/evaluate-request.ts";
import { parsePolicy } from "../../../src/diagnosis/policies/parse-policy.ts";
import { rulesOf } from "../../../src/diagnosis/policies/rules.ts";
import { renderPolicyRule } from "../../../src/vocabulary/vault-policy.ts";
import { createDice, type Dice } from "../../support/dice.ts";
import { call, createTraffic, denied, hashed, tokenOf, type Call } from "../audit/audit-traffic.ts";
import { ask, policiesOf } from "./ask.ts";

const [ID, OTHER_ID] = ["11111111-2222-3333-4444-555555555555", "99999999-2222-3333-4444-555555555555"];
const PATH = "secret/data/pay/db";

const rule = (path: string, capabilities: string, more = "") =>
  `path "${path}" { capabilities = ${JSON.stringify(capabilities.split(" "))} ${more} }\n`;

const vaultWith = (sources: Record<string, string>) => ({
  ...policiesOf(sources),
  "sys/policies/acl": { keys: Object.keys(sources) },
});

function as(name: string, policies: readonly string[], more = {}, base = call(name, "read", PATH)): Call {
  const id = [name, ...policies, JSON.stringify(more)].join();
  const auth = tokenOf(name, { policies, accessor: hashed(`accessor ${id}`), ...more });
  return { ...base, auth, request: { ...base.request, client_token: hashed(id) } };
}

describe("the place of a stanza", () => {
  const SOURCES = { shop: "", "shop-common": "", readers: "", rotation: "" };
  const withEntity = { entity_id: ID };
  const elsewhere = call("", "read", "secret/data/other");

  async function place(failing: Call, others: readonly Call[] = [], vault = {}, restarts = false) {
    const traffic = createTraffic();
    traffic.add(...others);
    if (restarts) await traffic.restart(0);
    traffic.repeat(2, [denied(failing)]);
    const { first } = await ask(traffic, PATH, { ...vaultWith(SOURCES), ...vault });
    return first?.fixes.map(({ kind, names: [policy] }) => `${kind} ${policy?.replace(/.*-\d{6}$/u, "new")}`).join();
  }

  const [OWN, FOR_ENTITY, UNATTACHED] = ["add-stanza shop", "create-policy new,give-policy new", "create-policy new"];
  const shop = as("shop", ["readers", "shop"], withEntity);
  const jwt = { display_name: "jwt-main", metadata: { role: "shop" }, ...withEntity };
  const issued = { ...call("", "update", "auth/approle/login"), response: { auth: as("night", ["shop"]).auth } };
  const alias = { id: "a", name: "a", mount_accessor: "m" };

  it.each([
    ["has a policy of its name", shop, [], {}, OWN],
    ["has only a policy of another name", as("shop", ["readers"], withEntity), [], {}, FOR_ENTITY],
    ["has a policy whose name says that it is shared", as("shop", ["shop-common"], withEntity), [], {}, FOR_ENTITY],
    ["shares its policy with another caller", shop, [as("night", ["shop"], {}, elsewhere)], {}, FOR_ENTITY],
    ["shares its policy with a client that has only logged in", shop, [issued], {}, FOR_ENTITY],
    ["shares its name with another entity", shop, [as("shop", ["shop"], { entity_id: OTHER_ID })], {}, FOR_ENTITY],
    ["is named after a role of many subjects", as("shop", ["shop"], jwt), [], {}, FOR_ENTITY],
    [
      "could override an unseen client's rule",
      shop,
      [],
      policiesOf({ rotation: rule("secret/*", "update") }),
      FOR_ENTITY,
    ],
    ["may not be compared with unseen policies", shop, [], { "sys/policies/acl": "denied" }, FOR_ENTITY],
    ["has its policy in JSON", shop, [], policiesOf({ shop: '{"path": {}}' }), FOR_ENTITY],
    ["has no entity", as("shop", ["readers"]), [], {}, UNATTACHED],
    ["has a token without a name", as("shop", ["shop"], { display_name: "token", metadata: null }), [], {}, UNATTACHED],
    [
      "has its entity from the token's creator",
      as("shop", ["readers"], { display_name: "token-shop", metadata: null, ...withEntity }),
      [],
      {},
      UNATTACHED,
    ],
    [
      "shares its entity with another caller",
      as("shop", ["readers"], withEntity),
      [as("night", ["rotation"], withEntity, elsewhere)],
      {},
      UNATTACHED,
    ],
    [
      "has an entity with a second login",
      as("shop", ["readers"], withEntity),
      [],
      { [`identity/entity/id/${ID}`]: { id: ID, name: "shop", aliases: [alias, alias] } },
      UNATTACHED,
    ],
    [
      "has another token that would lose a right",
      shop,
      [as("shop", ["rotation", "shop"], withEntity, elsewhere)],
      policiesOf({ rotation: rule("secret/*", "update") }),
      "",
    ],
  ])("for a caller that %s", async (_what, failing, others, vault, expected) => {
    expect(await place(failing, others, vault)).toBe(expected);
  });

  it("remembers a policy's other holder across a restart", async () => {
    expect(await place(shop, [as("night", ["shop"], {}, elsewhere)], {}, true)).toBe(FOR_ENTITY);
  });
});

const OPERATIONS = ["create", "read", "update", "delete", "list"];
const PATHS = ["a", "a/a", "a/b", "b", "b/a"].map((path) => `secret/${path}`);
const PATTERNS = [
  ...PATHS,
  ...["*", "a*", "a/*", "a/", "+", "+/", "+/a", "a/+", "+/*"].map((path) => `secret/${path}`),
];
const LIMITS = ['max_wrapping_ttl = "1m"', 'required_parameters = ["version"]', 'denied_parameters = { "x" = [] }'];
const SERVERS = [
  { product: "vault", version: "1.21.4" },
  { product: "vault", version: "2.2.3" },
  { product: "openbao", version: "2.7.2" },
] as const;

const REQUESTS = PATHS.flatMap((path) =>
  OPERATIONS.map((operation) => ({ operation, path: operation === "list" ? `${path}/` : path })),
);

function randomSource(dice: Dice): string {
  return Array.from({ length: dice.between(1, 2) }, () => {
    const capabilities = [...OPERATIONS, "sudo"].filter(() => dice.chance(0.35)).join(" ") || "read";
    return rule(
      dice.pick(PATTERNS),
      dice.chance(0.08) ? "deny" : capabilities,
      dice.chance(0.1) ? dice.pick(LIMITS) : "",
    );
  }).join("");
}

/** The verdict on every request. With unknown parameters, a limit makes it `unknown`, so a lifted limit shows too. */
function rightsOf(names: readonly string[], sources: Record<string, string>, server: (typeof SERVERS)[number]) {
  const policies = names.map((name) => ({ ...parsePolicy(sources[name] ?? ""), name, namespace: "" }));
  const rules = rulesOf(policies, "none", 0);
  const common = { ...server, namespace: "", parameters: undefined, hasEntity: false };
  const mount = { path: "secret/", type: "kv" };
  return REQUESTS.map((request) => {
    const { verdict } = evaluateRequest(rules, { ...common, mount, ...request });
    return verdict === "allowed" || verdict === "unknown" ? verdict : "denied";
  });
}

it("changes nothing but the denied request and its repetition, among random clients", async () => {
  const dice = createDice(1);
  const kinds = new Map<string, number>();
  for (let round = 0; round < 250; round++) {
    const server = dice.pick(SERVERS);
    const sources = Object.fromEntries(["shop", "one", "two", "night"].map((name) => [name, randomSource(dice)]));
    const some = (...names: readonly string[]) => names.filter(() => dice.chance(0.5));
    // The nightly job is never in the log.
    const clients = {
      shop: ["default", ...some("one", "shop", "two")],
      other: [...some("one", "two"), ...(dice.chance(0.3) ? ["shop"] : [])],
      nightly: [...some("one", "two"), "night"],
    };
    const index = dice.below(REQUESTS.length);
    const { operation, path } = REQUESTS[index];
    const expected = Object.values(clients).map((names) => rightsOf(names, sources, server));
    if (expected[0][index] !== "denied") continue;
    // Nothing shows that this job has the caller's policy. It may gain what the caller gains, but must lose nothing.
    const hidden = rightsOf(["night", "shop"], sources, server);
    const traffic = createTraffic();
    traffic.add(as("other", clients.other, { entity_id: OTHER_ID }));
    traffic.add(denied(as("shop", clients.shop, { entity_id: ID }, call("shop", operation, path))));

    const { fixes } = (await ask(traffic, "shop", vaultWith(sources), server)).first;

    for (const { kind, names } of fixes) {
      const [policy, stanzaPath, capabilities = ""] = names;
      kinds.set(kind, (kinds.get(kind) ?? 0) + 1);
      if (kind === "give-policy") clients.shop.push(policy);
      else
        sources[policy] =
          (sources[policy] ?? "") + renderPolicyRule({ path: stanzaPath, capabilities: capabilities.split(",") });
    }
    for (const [each, request] of REQUESTS.entries()) {
      const isNeeded =
        each === index || (operation === "create" && request.operation === "update" && request.path === path);
      if (isNeeded && fixes.length > 0) expected[0][each] = "allowed";
    }
    const rights = Object.values(clients).map((names) => rightsOf(names, sources, server));
    expect({ round, fixes, sources, rights }).toEqual({ round, fixes, sources, rights: expected });
    const after = rightsOf(["night", "shop"], sources, server);
    const lost = REQUESTS.filter((_, each) => hidden[each] !== "denied" && after[each] === "denied");
    expect({ round, lost }).toEqual({ round, lost: [] });
  }

  expect(Math.min(kinds.get("add-stanza") ?? 0, kinds.get("give-policy") ?? 0)).toBeGreaterThan(15);
});
