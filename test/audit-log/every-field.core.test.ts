/* No list of fields is kept here: the test watches which ones the code reads, and plants a secret in each. */
import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { ClusterActivity } from "../../src/audit-log/activity/cluster-activity.ts";
import { recordOf } from "../../src/audit-log/audit-record.ts";
import { openLog, STDIN } from "../../src/audit-log/open-log.ts";
import type { TimedEntry } from "../../src/audit-log/parse-entry.ts";
import type { RecordFilter } from "../../src/audit-log/record-filter.ts";
import { searchLogs } from "../../src/audit-log/search-log.ts";
import { renderResultJson } from "../../src/cli/audit-log/render-result.ts";
import { isRecord } from "../../src/lib/json.ts";
import { fromJson } from "../../src/server-log/log-line.ts";
import {
  call,
  denied,
  failed,
  login,
  read,
  tokenOf,
  userLogin,
  write,
  type Call,
} from "../diagnosis/audit/audit-traffic.ts";
import { summarize } from "../server-log/samples.ts";
import { findLeak, SECRET_FORMS } from "../support/planted-secrets.ts";

const NOW = Date.parse("2027-01-01T03:00:00Z");
const SETTINGS = { callerLabels: true, sensitivePaths: ["*"] };

const withAuth = (base: Call, auth: object): Call => ({ ...base, auth: { ...base.auth, ...auth } });
const RECORDS: readonly Call[] = [
  read("shop"),
  denied(read("shop")),
  { ...failed(write("database/config/shop", { ttl: 1 })), response: { data: { error: "no such role" } } },
  withAuth(write("sys/policies/acl/shop", { policy: "" }), { display_name: "token", metadata: {}, policies: ["root"] }),
  withAuth(write("sys/auth/jwt"), { display_name: "oidc-108234567890123456789", metadata: {} }),
  withAuth(write("secret/metadata/shop"), { metadata: { service_account_name: "shop" } }),
  login("shop"),
  failed(login("shop")),
  userLogin("ann"),
  { ...write("auth/token/create"), response: { auth: tokenOf("child") } },
  { ...read("shop", "database/creds/shop"), response: { data: {}, secret: { lease_id: "database/creds/shop/1" } } },
  { ...write("auth/approle/role/shop/secret-id"), response: { data: { secret_id: "1" }, wrap_info: {} } },
];

type Field = readonly string[];

/** The fields that `use` reads, also those that the record lacks. */
function fieldsRead(record: object, use: (watched: never) => void): readonly Field[] {
  const fields = new Map<string, Field>();
  const watch = (value: object, above: Field): object =>
    new Proxy(value, {
      get: (target, key) => {
        const held: unknown = Reflect.get(target, key);
        if (typeof key === "symbol" || typeof held === "function") return held;
        fields.set([...above, key].join("."), [...above, key]);
        return isRecord(held) ? watch(held, [...above, key]) : held;
      },
    });
  use(watch(record, []) as never);
  return [...fields.values()];
}

function withField(record: unknown, [key, ...below]: Field, change: (old: unknown) => unknown): unknown {
  if (key === undefined) return change(record);
  const fields = isRecord(record) ? record : {};
  return { ...fields, [key]: withField(fields[key], below, change) };
}

function plant(old: unknown, secret: string, isAdded: boolean): unknown {
  if (Array.isArray(old)) return [secret, ...old];
  if (isRecord(old)) return { ...old, [secret]: secret };
  return isAdded && typeof old === "string" ? `${old.replace(/\/$/u, "")}/${secret}` : secret;
}

/** Every surface, metric, run and incident is made of these summaries. */
async function summariesOf(records: readonly Call[]): Promise<string> {
  let now = NOW;
  const activity = new ClusterActivity({ cluster: "prod", clock: { now: () => now }, settings: () => SETTINGS });
  for (const record of records) activity.add(record, "vault-0", now++);
  now += 15_000;
  const stored: string[] = [];
  activity.current();
  await activity.sync({ get: async () => undefined, put: async (_key, text) => stored.push(text) });
  const { flows, ...rest } = activity.current();
  const held = { flows: flows.map((flow) => ({ ...flow, usual: undefined })), rest, stored };
  return JSON.stringify(held, (_key, value: unknown) => (value instanceof Map ? [...value] : value));
}

async function searchOf(records: readonly Call[], filter: RecordFilter = {}): Promise<string> {
  const lines = records.map((record) => `${JSON.stringify({ ...record, time: new Date(NOW).toISOString() })}\n`);
  const stdin = (async function* () {
    yield await Promise.resolve(
      Buffer.from([JSON.stringify({ ...read("other"), time: new Date(NOW) }), "\n", ...lines].join("")),
    );
  })();
  const logs = [async () => await openLog(STDIN, { stdin, signal: new AbortController().signal, skipsDigest: true })];
  const found = await searchLogs({ logs, filter, paths: true, onProgress: () => {} });
  return JSON.stringify(renderResultJson({ found, filter, values: undefined }));
}

const NO_MATCH = {
  path: "none/",
  operations: ["none"],
  displayNames: ["none"],
  entities: ["none"],
  accessors: ["none"],
};

async function everyOutputOf(records: readonly Call[]): Promise<string> {
  const searches = [{}, { failed: true }, NO_MATCH].map(async (filter) => await searchOf(records, filter));
  return [await summariesOf(records), ...(await Promise.all(searches))].join("\n");
}

const secrets = fc
  .tuple(fc.constantFrom(...Object.values(SECRET_FORMS)), fc.nat(399))
  .map(([form, seed]) => form(seed));

describe("a secret in any field that is read", () => {
  const fieldsOf = (record: Call) =>
    fieldsRead(record, (entry: TimedEntry["entry"]) => {
      new ClusterActivity({ cluster: "prod", clock: { now: () => NOW } }).add(entry, "vault-0", NOW);
      recordOf({ entry, at: NOW }).failure?.quoteError("");
    });

  it("is planted in fields that no record has", () => {
    const names = RECORDS.flatMap(fieldsOf).map((field) => field.join("."));

    expect(names).toEqual(expect.arrayContaining(["auth.metadata.email", "request.namespace", "response.data.error"]));
  });

  it.each(RECORDS.map((record, index) => [index, record] as const))(
    "leaves audit record %i by no way",
    async (_index, base) => {
      const record = { ...base, request: { ...base.request, namespace: { path: "" } } };
      const fields = fieldsOf(record);
      await fc.assert(
        fc.property(secrets, fc.boolean(), async (secret, isAdded) => {
          for (const field of fields) {
            const planted = withField(record, field, (old) => plant(old, secret, isAdded)) as Call;
            // The planted records are mixed with a success and a failure, so that the stored difference between them is
            // checked too.
            const output = await everyOutputOf([planted, record, planted, planted, planted, denied(record)]);
            expect([field.join("."), findLeak(output, secret)]).toEqual([field.join("."), undefined]);
          }
        }),
        { numRuns: 2 },
      );
    },
  );

  it("leaves no line of a server's log", async () => {
    const line = { "@level": "error", "@message": "failed", "@timestamp": new Date(NOW).toISOString() };
    const fields = [line, { "@level": "error" }, {}].flatMap((each) => fieldsRead(each, fromJson));
    expect(fields).toContainEqual(["error"]);
    await fc.assert(
      fc.property(secrets, fc.constantFrom(...fields), fc.boolean(), (secret, field, isAdded) => {
        const text = JSON.stringify(withField(line, field, (old) => plant(old, secret, isAdded)));

        expect(findLeak(JSON.stringify(summarize([text], NOW)), secret)).toBeUndefined();
      }),
    );
  });
});

describe("the name in a login", () => {
  const passwords = fc
    .array(fc.constantFrom(..."!#$%&()*+,-./:;=?@_ é".split(""), "7"), { maxLength: 3 })
    .map((signs) => ["", ...signs].map((sign) => `${sign}Zqxv`).join(""));
  const attempts = (name: string): readonly Call[] => [
    { ...userLogin(name), error: `no user "${name}" for uid=${name.toLowerCase().replaceAll(/[(),*]/gu, "\\2c")}` },
    withAuth(denied(call("shop", "update", `auth/ldap/login/${name}`)), { policies: ["root"] }),
    failed(call("", "read", `auth/ldap/login/${name}`)),
    { ...userLogin(name), error: "please forward to the active node" },
    call("shop", "help", `auth/ldap/login/${name}`),
    denied(call("", "update", `auth/mistyped/login/${name}`)),
    denied(call("shop", "update", `userpass/login/${name}`)),
    denied(call("shop", "read", `sys/internal/ui/mounts/auth/ldap/login/${name}`)),
  ];

  it("is kept nowhere if it never succeeded", async () => {
    await fc.assert(
      fc.property(passwords, async (password) => {
        const records = attempts(password).flatMap((record) => Array.from({ length: 22 }, () => record));

        expect(await everyOutputOf(records)).not.toMatch(/zqxv/iu);
      }),
      { numRuns: 10 },
    );
  });

  it("is shown once that user has logged in", async () => {
    const records = [userLogin("ann"), failed(userLogin("Ann"))];

    expect(JSON.parse(await summariesOf(records)).flows).toMatchObject([
      { caller: "ann", series: [{ failed: { count: 1 } }] },
    ]);
    expect(await searchOf(records.toReversed(), { failed: true })).toContain("auth/ldap/login/Ann");
  });
});
