import { describe, expect, it } from "@jest/globals";
import { clusterClientProblems } from "../../src/actions/checks/cluster-client-problems.ts";
import { clusterClientRecovery } from "../../src/actions/checks/cluster-client-recovery.ts";
import { buildAuditView } from "../../src/diagnosis/views/audit-view.ts";
import { readFixes } from "../../src/vocabulary/client-fixes.ts";
import { quotesFor } from "../../src/runs/screen/own-quotes.ts";
import { createTraffic, denied, failed, jwtLogin, read as readSecret } from "../diagnosis/audit/audit-traffic.ts";
import { ask, policiesOf } from "../diagnosis/why/ask.ts";
import { auditOf, failureOf } from "../diagnosis/audit-samples.ts";

const FAILURES = [
  { ids: ["login"], problem: "mount-degraded", mount: "auth/approle/", path: "auth/approle/login" },
  { ids: ["denied"], problem: "clients-refused", path: "secret/data/billing/db" },
  { ids: ["deleted"] },
].map((each) => failureOf({ ...each, quotes: [{ text: each.ids[0] }] }));

async function read(check, input, audit = {}, services = {}) {
  const problems = FAILURES.map(({ problem, mount }) => ({ name: problem, mount, says: "Clients fail." }));
  const evaluation = { problems, consequences: [], unknown: [], audit: { ...auditOf(), failures: FAILURES, ...audit } };
  return await check.read(
    {
      signal: new AbortController().signal,
      cluster: { name: "prod" },
      services: { diagnose: async () => evaluation, ...services },
    },
    check.input.parse(input),
  );
}

it.each([
  [{}, ["login"]],
  [{ mount: "secret" }, ["denied"]],
  [{ mount: "secret/shop/db" }, ["deleted"]],
  [{ mount: "secret/", alert: "VaultClientErrors" }, ["deleted"]],
  [{ mount: "secret/", alert: "client-errors" }, ["deleted"]],
  [{ mount: "pki" }, []],
])("follows and quotes only the failure that %j asks for", async (input, ids) => {
  const { log_topics: topics } = await read(clusterClientProblems, input);
  const audit = buildAuditView({ audit: { ...auditOf(), failures: FAILURES } });
  const next = { logQuotes: [...FAILURES[0].quotes, { text: "of a server" }] };

  expect(quotesFor({ audit, next }, topics).map(({ text }) => text)).toEqual([...ids, "of a server"]);
});

it("returns a name only if runs may record log text, and Slack may show it", async () => {
  const settings = [{ logQuotes: () => [] }, { logQuotes: () => [], hidesLogs: true }, {}];
  const failures = [{ ...FAILURES[0], fixes: [{ kind: "read", namespace: "", names: ["secret/shop/db"] }] }];
  const results = await Promise.all(
    settings.map(async (each) => await read(clusterClientProblems, {}, { failures }, each)),
  );

  expect(results.map((result) => JSON.stringify(result).includes("shop"))).toEqual([true, false, false]);
});

it.each([
  [{ recovered: ["a", "b"] }, "recovered"],
  [{ recovered: ["a"] }, "unknown"],
  [{ recovered: ["a", "b"], isCurrent: false }, "unknown"],
  [{ recovered: ["a"], failures: [{ ids: ["b"] }] }, "failing"],
])("takes %j as %s", async (audit, state) => {
  expect(await read(clusterClientRecovery, { ids: ["a", "b"] }, audit)).toMatchObject({ state });
});

describe("a failure that raises no alert", () => {
  async function checkOf(input, { isDenied = true, isCurrent = true } = {}) {
    const traffic = createTraffic();
    traffic.repeat(60, [readSecret("storefront"), readSecret("shop")]);
    if (isDenied) traffic.repeat(1, [denied(readSecret("shop", "secret/data/other"))]);
    const audit = traffic.audit();
    if (!isCurrent) audit.sources.set("vault-0", { ...traffic.source(), dropped: 1, droppedAt: traffic.now() });
    const { evidence } = await ask({ ...traffic, audit: () => audit }, "", policiesOf({ shop: "" }));
    const diagnose = async () => ({ problems: [], consequences: [], unknown: [], audit: evidence });
    return await read(clusterClientProblems, input, {}, { diagnose, logQuotes: () => [] });
  }

  it.each(["", "shop", "secret/other"])("is found, with its fix, for the client %j", async (client) => {
    const result = await checkOf({ client });

    expect(result).toMatchObject({ state: "there", is_problem: false });
    expect(readFixes(result.fixes)).toMatchObject([
      { kind: "add-stanza", names: ["shop", "secret/data/other", "read"] },
    ]);
  });

  it("is not found for another client, or by a runbook that names none", async () => {
    const results = [await checkOf({ client: "storefront" }), await checkOf({})];

    expect(results.map(({ state }) => state)).toEqual(["not-there", "not-there"]);
  });

  it("has not recovered while only some of the caller's logins succeed", async () => {
    const traffic = createTraffic();
    const succeed = (index) => [jwtLogin("deploy", `good-${index}`)];
    const check = async (action, input) => {
      const diagnose = async () => ({ problems: [], consequences: [], unknown: [], audit: traffic.evidence() });
      return await read(action, input, {}, { diagnose });
    };
    traffic.repeat(60, succeed);
    traffic.repeat(20, (index) => [...succeed(index), failed(jwtLogin("deploy", `other-${index}`))]);
    const { log_topics: ids, is_problem } = await check(clusterClientProblems, { client: "deploy" });
    const during = await check(clusterClientRecovery, { ids, is_problem });
    traffic.repeat(20, succeed);

    expect(during.state).not.toBe("recovered");
    expect((await check(clusterClientRecovery, { ids, is_problem })).state).toBe("recovered");
  });

  it("never reads like a log without failures, and neither does a log with a gap", async () => {
    const variants = [{ isDenied: false }, {}, { isDenied: false, isCurrent: false }];
    const results = await Promise.all(variants.map(async (each) => await checkOf({}, each)));

    expect(new Set(results.map(({ says }) => says)).size).toBe(3);
  });
});
