/* Verdicts are compared with real requests, because `sys/capabilities` ignores the operation and `sudo`. */
import { expect, it, jest } from "@jest/globals";
import { evaluateRequest } from "../../../src/diagnosis/policies/evaluate-request.ts";
import { parsePolicy } from "../../../src/diagnosis/policies/parse-policy.ts";
import { rulesOf } from "../../../src/diagnosis/policies/rules.ts";
import { explainPath } from "../../../src/diagnosis/why/explain-path.ts";
import { Lookups } from "../../../src/diagnosis/why/lookups.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { sysAuthMethods, sysMounts } from "../../../src/vault/endpoints/mounts.ts";
import { createDice } from "../../support/dice.ts";
import { NAMES, randomPath, randomPolicy } from "./random-policies.ts";
import { describeOnReleases, rule, type RealServer } from "./real-server.ts";

jest.setTimeout(600_000);

const ENGINES = ["kv", "pki", "transit", "ssh", "totp", "database", "rabbitmq", "kubernetes"];
const AUTH_METHODS = ["approle", "userpass", "cert", "jwt", "kubernetes"];

/** Every policy lacks something that some endpoint needs. */
const POLICIES = {
  nothing: rule("other", "read"),
  creates: rule("*", "create read list"),
  updates: rule("*", "update read list"),
};

/** These requests take long, call other hosts, change the test's tokens, or deny for reasons of their own. */
const SKIPPED =
  /^sys\/(?:pprof|monitor|events|storage\/raft\/snapshot$|internal\/specs)|acme\/|^auth\/token\/.*-self$/u;

/** `why --policies` with the root token. It keeps the responses, because the sweep's requests change little. */
function createExplainer({ cluster, product, version }: RealServer) {
  const lookups = new Lookups({ now: () => 10_000 });
  const read = async ({ path, query, response }) => {
    const { statusCode, body } = await cluster.call(
      cluster.nodes[0],
      "GET",
      `${path}?${new URLSearchParams(query).toString()}`,
    );
    if (statusCode === 200) return response.parse(body);
    throw new FailureError({ reason: statusCode === 404 ? "not-found" : "refused", retryable: false, message: path });
  };
  return async (policy: string, operation: string, path: string) => {
    const question = { namespace: "", path, operation, policies: [policy] };
    return await lookups.resolve(
      (lookup) => explainPath(question, { now: 0, product, version, lookup }),
      read,
      "person",
    );
  };
}

function evaluate(source: string, request: object) {
  const rules = rulesOf([{ ...parsePolicy(source), name: "p", namespace: "" }], "none", Date.now());
  return evaluateRequest(rules, { namespace: "", parameters: [], hasEntity: false, ...request }).verdict;
}

/** One request for each operation of each path in the server's OpenAPI document. Nothing is written below `sys/`. */
async function listRequests({ admin }: RealServer) {
  const { paths } = await admin("GET", "sys/internal/specs/openapi");
  return Object.entries(paths).flatMap(([template, item], index) => {
    const path = template.slice(1).replaceAll(/\{\w+\}/gu, `a${index}`);
    const list = item.get?.parameters?.find(({ name }) => name === "list");
    const operations = [
      ...(item.get ? [list?.required ? "list" : "read"] : []),
      ...(item.post && !/^(?:sys|auth\/token)\//u.test(path) ? ["update"] : []),
    ];
    return (SKIPPED.test(path) ? [] : operations).map((operation) => ({
      operation,
      path: operation === "list" ? path.replace(/\/?$/u, "/") : path,
      isPublic: item["x-vault-unauthenticated"] === true,
    }));
  });
}

describeOnReleases("a verdict", (server) => {
  it("is the server's on every endpoint of mounts whose names do not tell their types", async () => {
    const { admin, tokenWith, send, mountKv2, product, version } = server();
    await mountKv2("versioned");
    for (const [index, type] of ENGINES.entries()) await admin("POST", `sys/mounts/pki${index}`, { type });
    for (const [index, type] of AUTH_METHODS.entries()) await admin("POST", `sys/auth/m/${index}`, { type });
    const tables = [sysMounts, sysAuthMethods].map(async ({ path, response }) =>
      response.parse(await admin("GET", path)),
    );
    const mounts = (await Promise.all(tables)).flat();
    const requests = await listRequests(server());
    const [wrong, verdicts] = [[], []];
    for (const [name, source] of Object.entries(POLICIES)) {
      const [token, explain] = [await tokenWith(name, source), createExplainer(server())];
      for (const { operation, path, isPublic } of requests) {
        if (name === "creates" && operation !== "update") continue;
        const { verdict, stanza } = await explain(name, operation, path);
        // Vault 2.0.1 closes the connection on one of these requests.
        const status = await send(token, operation, path).catch(String);
        verdicts.push(verdict);
        // A public endpoint may deny a request for reasons of its own.
        const isWrong =
          verdict === "allowed"
            ? status === 403 && !isPublic
            : verdict !== "unknown" && status !== 403 && status !== 401;
        if (isWrong || (isPublic && stanza !== undefined))
          wrong.push(`${name}: ${operation} ${path} is ${verdict}, but got ${status}`);
        if (name !== "updates" || operation === "update" || isPublic) continue;
        // A denial in the audit log is explained without the server's description of the endpoint.
        const mount = mounts.find((each) => path.startsWith(each.path));
        const logged = evaluate(source, { product, version, path, operation, mount });
        if (logged !== verdict) wrong.push(`${operation} ${path} is ${verdict}, but ${logged} by its mount's type`);
      }
    }

    expect(wrong).toEqual([]);
    const share = (verdict: string) => verdicts.filter((each) => each === verdict).length / verdicts.length;
    expect(verdicts.length).toBeGreaterThan(1000);
    expect(Math.min(share("allowed"), share("lacks"), share("no-rule"))).toBeGreaterThan(0.05);
    expect(share("unknown")).toBeLessThan(0.1);
  });

  it("is the server's on 2,000 random requests under random policies", async () => {
    const { admin, tokenWith, send, product, version } = server();
    for (const name of NAMES) await admin("POST", `sys/mounts/${name}`, { type: "kv" });
    const dice = createDice(2);
    const [wrong, allowed, written] = [[], [], new Set<string>()];
    for (let round = 0; round < 100; round++) {
      const source = randomPolicy(dice);
      const token = await tokenWith("random", source);
      for (let turn = 0; turn < 20; turn++) {
        const [mount, sent] = [`${dice.pick(NAMES)}/`, dice.pick(["read", "list", "list", "update", "delete"])];
        const bare = mount + randomPath(dice).split("/").slice(0, dice.between(1, 3)).join("/").replace(/\/$/u, "");
        const cased = dice.chance(0.1) ? mount + bare.slice(mount.length).toUpperCase() : bare;
        const path = sent === "list" || (sent === "read" && dice.chance(0.2)) ? `${cased}/` : cased;
        const operation = sent === "update" && !written.has(path) ? "create" : sent;
        const verdict = evaluate(source, { product, version, path, operation, mount: { path: mount, type: "kv" } });
        const status = await send(token, operation, path, { key: "value" });
        if (status < 300 && operation === "create") written.add(path);
        if (status < 300 && operation === "delete") written.delete(path);
        if (status !== 403) allowed.push(path);
        if (verdict === "unknown" || (verdict === "allowed") !== (status !== 403))
          wrong.push({ operation, path, verdict, status, source });
      }
    }

    expect(wrong.slice(0, 3)).toEqual([]);
    expect(allowed.length).toBeGreaterThan(100);
  });
});
