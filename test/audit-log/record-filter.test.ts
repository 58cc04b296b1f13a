import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { recordOf as toRecord, type AuditRecord, type NamedToken } from "../../src/audit-log/audit-record.ts";
import { createRecordMatcher, createValueFinder, type Match } from "../../src/audit-log/record-filter.ts";

const tokenOf = (accessor: string): NamedToken => ({ accessor, displayName: "app", entityId: "" });

function recordOf(given: Partial<AuditRecord>): AuditRecord {
  const request = {
    type: "request",
    requestId: "1",
    at: 0,
    operation: "read",
    path: "secret/app",
    mount: "secret/",
    mountType: "kv",
    namespace: "",
  } as const;
  return {
    ...request,
    actor: tokenOf(""),
    clientTokens: [],
    issuedToken: "",
    failed: false,
    failure: undefined,
    issued: undefined,
    ...given,
  };
}

const hash = (digits: string): string => `hmac-sha256:${digits.padStart(64, "0")}`;

/** Counts how often it is queried, and how many values are read out of it one by one. */
class CountingSet extends Set<string> {
  looks = 0;
  override has(value: string): boolean {
    this.looks++;
    return super.has(value);
  }
  override *[Symbol.iterator](): SetIterator<string> {
    for (const value of super.values()) {
      this.looks++;
      yield value;
    }
  }
}

describe("a search for values", () => {
  it("makes as many lookups for a thousand values as for one", () => {
    const line = JSON.stringify({ auth: hash("aa"), request: [hash("bb"), hash("cc")] });
    const countLookups = (count: number): number => {
      const hashes = new CountingSet(Array.from({ length: count }, (_, index) => hash(String(index))));
      const plain = new CountingSet(Array.from({ length: count }, (_, index) => `value-${index}`));
      const match = createRecordMatcher({ values: { plain, hashes } });
      const before = hashes.looks + plain.looks;
      expect(match(recordOf({ actor: tokenOf(hash("aa")) }), line)).toBeUndefined();
      return hashes.looks + plain.looks - before;
    };
    expect(countLookups(1)).toBeGreaterThan(0);
    expect(countLookups(1000)).toBe(countLookups(1));
  });

  it.each([
    { name: "in the data", value: "hunter2", line: '{"data":{"password":"hunter2"}}' },
    { name: "in a list", value: "hunter2", line: '{"keys": ["", "a\\\\", "b\\"", "hunter2"]}' },
    { name: "with the escapes of Go", value: 'a&"b\\', line: '{"password":"a\\u0026\\"b\\\\"}' },
    { name: "in a line that was cut", value: "hunter2", line: '{"password":"hunter2","more":"ab' },
    { name: "behind a prefix with a quote", value: "hunter2", line: 'a" {"password":"hunter2"}' },
  ])("finds a value that stands unhashed $name", ({ value, line }) => {
    const values = { plain: new Set([value]), hashes: new Set([hash("aa")]) };
    expect(createValueFinder(values)(recordOf({}), line)).toEqual([value]);
    expect(createRecordMatcher({ values })(recordOf({}), line)).toBe("mention");
  });

  it("takes neither the name of a field nor a part of a text for the value", () => {
    const find = createValueFinder({ plain: new Set(["password"]), hashes: new Set() });
    expect(find(recordOf({}), '{"password":"my password","a":{"password" : "\\x"},"cut":"password')).toEqual([]);
  });

  it("finds what searching for each value in the whole line finds", async () => {
    const digits = fc.constantFrom("aa", "ab", "ba", "a", "");
    const word = fc.oneof(
      digits.map(hash),
      digits.map((each) => `hmac-sha256:${each}`),
      fc.constantFrom("hmac-sha256:", "hmac-sha", "hmac-sha256", "plain", '"', "\\", "é"),
    );
    const hashes = fc.array(
      fc.oneof(
        digits.map(hash),
        digits.map((each) => `hmac-sha256:${each}`),
      ),
      { maxLength: 5 },
    );
    const given = fc.record({
      words: fc.array(word, { maxLength: 12 }),
      accessor: word,
      clientToken: word,
      issued: fc.option(word.map(tokenOf), { nil: undefined }),
      hashes,
      plain: fc.array(fc.constantFrom("plain", "other"), { maxLength: 2 }),
    });
    const seen = new Set<Match | undefined>();
    await fc.assert(
      fc.property(given, ({ words, accessor, clientToken, issued, hashes: wanted, plain }) => {
        const record = recordOf({ actor: tokenOf(accessor), clientTokens: [clientToken], issued });
        const line = words.join("");
        const match = createRecordMatcher({ values: { plain: new Set(plain), hashes: new Set(wanted) } });
        const found = match(record, line);
        seen.add(found);
        expect(found).toBe(plainWay(record, line, { plain, hashes: wanted }));
      }),
      { seed: 256, numRuns: 2000 },
    );
    expect(seen).toEqual(new Set(["actor", "issued", "mention", undefined]));
  });
});

type Wanted = { readonly plain: readonly string[]; readonly hashes: readonly string[] };

function plainWay(
  { actor, clientTokens, issued }: AuditRecord,
  line: string,
  { plain, hashes }: Wanted,
): Match | undefined {
  const known = [...plain, ...hashes];
  const unhashed = [actor.accessor, issued?.accessor ?? "", ...clientTokens];
  if (!hashes.some((each) => line.includes(each)) && !unhashed.some((each) => plain.includes(each))) return undefined;
  if (known.includes(actor.accessor) || clientTokens.some((token) => known.includes(token))) return "actor";
  return issued !== undefined && (known.includes(issued.accessor) || known.includes("")) ? "issued" : "mention";
}

it.each([
  [{ error: "permission denied" }, true],
  [{ response: { data: { error: "hmac-sha256:0" } } }, true],
  [{ response: { data: { http_content_type: "", http_status_code: 404 } } }, true],
  [{ response: {} }, true],
  [{ response: { data: { http_status_code: 200 } } }, false],
  [{ response: { wrap_info: {} } }, false],
  [{ error: "cannot write to readonly storage" }, false],
])("takes a read with %j as failed: %s", (fields, isFailed) => {
  const entry = { type: "response", request: { operation: "read", path: "secret/app" }, ...fields } as const;

  expect(createRecordMatcher({ failed: true })(toRecord({ entry, at: 0 }), "") !== undefined).toBe(isFailed);
});
