import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { AuditSink } from "../../src/audit-log/audit-sink.ts";
import { isAuditLine } from "../../src/server-log/plain-line.ts";
import { isNotUnderstood } from "../../src/server-log/summary.ts";
import { cri, dockerJson, fileOf } from "../audit-log/ship-log.ts";
import { COMMON_PREFIXES, PREFIXES, withPrefix, type Prefix } from "./prefixes.ts";
import { logged, mlockExit, PANIC, quotesIn, started, summarize, T0 } from "./samples.ts";
import { record } from "./sources/audit-samples.ts";

const json = (at: number, level: string, message: string, fields = {}): string =>
  JSON.stringify({ "@level": level, "@message": message, "@timestamp": new Date(at).toISOString(), ...fields });

const FORGED_TEXT = logged(T0 + 30_000, "ERROR", "core: forged");
const FORGED_JSON = json(T0 + 30_000, "error", "forged");
const LEASE = logged(T0 + 2, "INFO", "expiration: revoked lease: lease_id=auth/ldap/login/jane/h1");

const LOGS: Readonly<Record<string, readonly string[]>> = {
  text: [...started(T0), logged(T0 + 1, "ERROR", 'storage.raft: failed: error="no space left on device"'), LEASE],
  JSON: [json(T0, "info", "revoked", { lease_id: "jane" }), json(T0 + 1, "error", "failed", { error: "no disk" })],
  "a block": [logged(T0, "WARN", "core: failed:"), "  error=", "  | first", "  | ", "  | second", "   user=jane"],
  "a crash": [...started(T0), ...PANIC],
  "a dump alone": ["SIGQUIT: quit", "PC=0x4a1 m=0 sigcode=0", "", ...PANIC.slice(2), "rax    0xca"],
  "an exit": mlockExit(T0),
  "an exit alone": ["error loading configuration from vault.hcl: At 3:1: illegal char"],
  "an unknown exit": ["Unknown storage type s4", logged(T0, "INFO", "proxy environment")],
  "audit records": [record("secret/a"), logged(T0, "ERROR", "core: failed"), record("b", { product: "openbao" })],
};

/** Logs in which a forged line appears in each position where a client can put text. */
const IMITATIONS = [FORGED_TEXT, FORGED_JSON, `vault-1  | ${FORGED_TEXT}`, record("forged")].flatMap((text) => [
  [logged(T0, "INFO", `http: TLS handshake error from 10.0.0.1: ${text}`)],
  [logged(T0, "INFO", `core: login: user=${JSON.stringify(text)}`)],
  [logged(T0, "INFO", "core: login:"), "  user=", `  | ${text}`, `  | x ${text}`, `   role=${JSON.stringify(text)}`],
  [json(T0, "info", `login of ${text}`, { request: { user: text } })],
  [`  | ${text}`, `  | ${text}`, logged(T0, "INFO", "the read began inside a block")],
]);

const word = fc.stringMatching(/^[a-zäé][a-z\d._/-]{0,12}$/u).filter((text) => text !== "error");
const part: fc.Arbitrary<Prefix> = fc.oneof(
  word.chain((name) =>
    fc.constantFrom<Prefix>(
      () => `${name} `,
      () => `[${name}] `,
      () => `${name} | `,
      () => `${name}="a b" `,
      () => `${name}\t`,
      (n) => `${name}[${99 + n}]: `,
    ),
  ),
  fc.constantFrom(...Object.values(COMMON_PREFIXES), (n: number) => `${n * 37} `),
);
const anyPrefix = fc
  .array(part, { minLength: 1, maxLength: 4 })
  .map((parts) => (n: number) => parts.map((each) => each(n)).join(""))
  .map((prefix) => Object.assign(prefix, { [fc.toStringMethod]: () => JSON.stringify(prefix(0)) }));

function meaningOf(lines: readonly string[] | Buffer) {
  const summary = summarize(lines);
  return { quotes: quotesIn(summary), leveledAt: summary.lastLeveledAt, isNotUnderstood: isNotUnderstood(summary) };
}

function auditPathsIn(lines: readonly string[]): readonly unknown[] {
  const paths: unknown[] = [];
  const sink = new AuditSink({ now: () => T0 }, ({ request }) => void paths.push(request?.path));
  for (const line of lines) sink.read({ bytes: Buffer.from(line), cut: false });
  return paths;
}

function expectSameAsWithout(prefix: Prefix): void {
  for (const lines of Object.values(LOGS)) {
    const prefixed = withPrefix(prefix, lines);
    expect(meaningOf(prefixed)).toEqual(meaningOf(lines));
    expect(auditPathsIn(prefixed)).toEqual(auditPathsIn(lines));
    expect(prefixed.map(isAuditLine)).toEqual(lines.map(isAuditLine));
  }
}

function expectNoImitation(prefix: Prefix): void {
  for (const lines of IMITATIONS)
    expect(meaningOf(withPrefix(prefix, lines))).toEqual({ quotes: [], leveledAt: T0, isNotUnderstood: false });
}

describe("a log behind a prefix", () => {
  it("has samples that each say something", () => {
    expect(Object.values(LOGS).map((lines) => meaningOf(lines).quotes.length)).toEqual(Object.keys(LOGS).map(() => 1));
    expect(auditPathsIn(LOGS["audit records"])).toEqual(["secret/a", "b"]);
  });

  it.each(Object.entries(PREFIXES))("is read as without it, from %s", (_name, prefix) => {
    expectSameAsWithout(prefix);
    expectNoImitation(prefix);
  });

  it("is read as without it, whatever it is", async () => {
    await fc.assert(fc.property(anyPrefix, expectSameAsWithout), { numRuns: 60 });
  });

  it("takes no client's text for a time and a level, whatever the prefix is", async () => {
    expectNoImitation(() => "");
    await fc.assert(fc.property(anyPrefix, expectNoImitation), { numRuns: 40 });
  });

  it.each([["no prefix", () => ""], ...Object.entries(COMMON_PREFIXES)])(
    "takes no client's text for a line or a record where no line has a level, with %s",
    (_name, prefix) => {
      for (const lines of [
        [`Error initializing: no user ${FORGED_TEXT}`],
        [`panic: no user`, `\t${FORGED_TEXT}`],
        [`  | ${FORGED_JSON}`],
        [`no user "${FORGED_TEXT}"`],
      ])
        expect(summarize(withPrefix(prefix, lines)).lastLeveledAt).toBe(0);
      const prefixed = withPrefix(prefix, IMITATIONS.flat());
      expect([auditPathsIn(prefixed), prefixed.filter(isAuditLine)]).toEqual([[], []]);
    },
  );

  it.each([["no prefix", () => ""], ...Object.entries(PREFIXES)])(
    "looks for no level inside another program's line, with %s",
    (_name, prefix) => {
      const foreign = `Invalid user ${FORGED_TEXT}`;
      const { lastLeveledAt, groups } = summarize(withPrefix(prefix, [foreign, LEASE, foreign]));

      expect([lastLeveledAt, groups.map(({ kind }) => kind)]).toEqual([T0 + 2, ["output"]]);
    },
  );

  it.each(Object.entries(COMMON_PREFIXES))("is read from %s though no line has a known start", (_name, prefix) => {
    expect(meaningOf(withPrefix(prefix, ["A storage backend must be specified"])).quotes).toEqual([
      "output A storage backend must be specified",
    ]);
  });

  it("has systemd's lines among the server's, and the journal's own", () => {
    const lines = [
      "-- Boot 5f1c --",
      "Nov 22 03:00:00 systemd[1]: Started vault.service - Vault.",
      `Nov 22 03:00:00 vault[812]: ${LEASE}`,
      "Nov 22 03:00:00 vault[812]:",
      "Nov 22 03:00:01 systemd[1]: vault.service: Main process exited, code=killed, status=9/KILL",
    ];

    expect(meaningOf(lines).quotes).toEqual(["crash vault.service: Main process exited, code=killed, status=9/KILL"]);
  });

  it("may have one prefix inside an envelope, and another outside", () => {
    const inner = withPrefix(PREFIXES["stern"], LOGS["a block"]);
    const outer = withPrefix(
      PREFIXES["grep -n"],
      inner.flatMap((line) => dockerJson(line)),
    );

    for (const lines of [outer, fileOf(inner.filter(Boolean).flatMap((line) => cri(line, "stdout", 20)))])
      expect(meaningOf(lines)).toEqual(meaningOf(LOGS["a block"]));
  });

  it("keeps the order of lines that are inside and outside envelopes", () => {
    const line = logged(T0, "ERROR", "failed:");

    for (const lines of [
      [...dockerJson("  error=earlier"), line],
      ["  error=earlier", ...cri(line)],
    ])
      expect(meaningOf(fileOf(lines)).quotes).toEqual(["error failed:"]);
  });

  it("dates a line without a time by its prefix", () => {
    const lines = withPrefix(COMMON_PREFIXES["docker logs -t"], ["", "", PANIC[0]]);

    expect(summarize(lines).groups[0].lastAt).toBe(T0 + 2);
  });

  it("follows a change from one prefix to another", () => {
    const all = [() => "", ...["docker logs -t", "journalctl", "stern", "grep -n"].map((name) => PREFIXES[name])];
    for (const before of all)
      for (const after of all) {
        const later = [...Array.from({ length: 10 }, () => LEASE), logged(T0 + 3, "ERROR", "failed")];
        const lines = [
          ...withPrefix(
            before,
            Array.from({ length: 20 }, () => LEASE),
          ),
          ...withPrefix(after, later),
        ];

        expect([before(0), after(0), meaningOf(lines).quotes]).toEqual([before(0), after(0), ["error failed"]]);
      }
  });
});
