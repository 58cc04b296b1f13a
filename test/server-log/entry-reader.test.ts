import { describe, expect, it } from "@jest/globals";
import { cri, dockerJournal, dockerJson, fileOf, fluentBit, journal } from "../audit-log/ship-log.ts";
import { logged, mlockExit, PANIC, quotesIn, started, summarize, T0 } from "./samples.ts";

const TIME = new Date(T0).toISOString();
const json = (fields: object): string => JSON.stringify({ "@timestamp": TIME, ...fields });

describe("a server's log", () => {
  it.each<[string, readonly string[], readonly string[]]>([
    ["a start", started(T0), []],
    ["an exit message in a terminal", ["\u001B[91mError: no disk\u001B[0m\r"], ["exit Error: no disk"]],
    [
      "an error, without its other fields",
      [
        logged(
          T0,
          "ERROR",
          'expiration: failed to revoke lease: lease_id=db/creds/app error="pq: \\"x\\" is gone" n=1',
        ),
      ],
      ['error expiration: failed to revoke lease: pq: "x" is gone'],
    ],
    [
      "a message without a logger",
      [logged(T0, "WARN", "failed to unseal core: error=EOF")],
      ["warn failed to unseal core: EOF"],
    ],
    [
      "an error of several lines",
      [
        logged(T0, "WARN", "core: test failed:"),
        "  error=",
        "  | Code: 503. Errors:",
        "  | ",
        "  | * Vault is sealed",
        "   user=bob",
      ],
      ["warn core: test failed: Code: 503. Errors: * Vault is sealed"],
    ],
    [
      "JSON",
      [json({ "@level": "error", "@module": "core", "@message": "failed", err: "no disk", path: "secret/a" })],
      ["error core: failed: no disk"],
    ],
    [
      "the JSON of the etcd client",
      [JSON.stringify({ level: "warn", ts: TIME, logger: "etcd-client", msg: "retrying failed", error: "NOSPACE" })],
      ["warn etcd-client: retrying failed: NOSPACE"],
    ],
    [
      "an exit, without its advice",
      mlockExit(T0),
      ["exit Error initializing core: Failed to lock memory: cannot allocate memory"],
    ],
    [
      "an exit of several lines",
      [
        "error parsing Seal configuration: Error making API request.",
        "",
        "URL: PUT /k",
        "Code: 403. Errors:",
        "",
        "* permission denied",
      ],
      [
        "exit error parsing Seal configuration: Error making API request. URL: PUT /k Code: 403. Errors: * permission denied",
      ],
    ],
    ["a panic, without its stack", PANIC, [`crash ${PANIC[0]}`]],
    ["a message that does not say error", ["Unknown storage type s4"], ["output Unknown storage type s4"]],
    ["a shutdown", ["==> OpenBao shutdown triggered"], ["stop ==> OpenBao shutdown triggered"]],
    [
      "systemd's lines",
      [
        "Started vault.service - Vault.",
        "vault.service: Main process exited, code=exited, status=1/FAILURE",
        "vault.service: Main process exited, code=killed, status=9/KILL",
      ],
      ["crash vault.service: Main process exited, code=killed, status=9/KILL"],
    ],
    [
      "the keys of a dev server",
      [...started(T0), "WARNING! dev mode is enabled!", "Unseal Key: abc", "Root Token: root"],
      [],
    ],
    [
      "audit records, whole and broken",
      [
        `{"type":"request","request":{"path":"a"},"message":"error x"}`,
        '{"auth":{"client_t',
        'audit: {"type":"response"}',
      ],
      [],
    ],
  ])("is read with %s", (_name, lines, quotes) => {
    expect(quotesIn(summarize(lines))).toEqual(quotes);
  });

  const LINES = [
    ...started(T0),
    logged(T0, "ERROR", "core: küche failed:"),
    "  error=",
    "  | first",
    "  | second",
    json({ "@level": "warn", "@message": "in JSON" }),
    ...PANIC,
    ...mlockExit(T0),
  ];
  it.each<[string, (line: string) => readonly (string | Buffer)[]]>([
    ["CRI, in parts", (line) => cri(line, "stdout", 20)],
    ["Docker's JSON", dockerJson],
    ["Docker's journal", dockerJournal],
    ["journalctl's JSON", journal],
    ["Fluent Bit", fluentBit],
    ["journalctl's text", (line) => [`Nov 22 03:00:00 vault-0 vault[1]: ${line}`]],
    ["rsyslog's text", (line) => [`2026-11-22T04:00:00.1+01:00 vault-0.example bao[1]: ${line}`]],
    ["a shipper that trims lines", (line) => [JSON.stringify({ timestamp: TIME, message: line.trim() })]],
    ["Windows line ends", (line) => [`${line}\r`]],
  ])("is the same inside %s", (_name, wrap) => {
    expect(quotesIn(summarize(LINES))).toHaveLength(4);
    expect(quotesIn(summarize(fileOf(LINES.flatMap(wrap))))).toEqual(quotesIn(summarize(LINES)));
  });

  it("dates a panic by its envelope, the next line, or the end of the file", () => {
    const timeOf = (lines: readonly string[]) => summarize(lines, T0 + 9000).groups[0]?.lastAt;

    expect(timeOf([JSON.stringify({ __REALTIME_TIMESTAMP: `${T0 + 1000}000`, MESSAGE: PANIC[0] })])).toBe(T0 + 1000);
    expect(timeOf([...PANIC, ...started(T0 + 2000)])).toBe(T0 + 2000);
    expect(timeOf([...started(T0), ...PANIC])).toBe(T0 + 9000);
  });

  it("keeps the innermost cause of a long error", () => {
    const [{ text }] = summarize([
      logged(T0, "ERROR", `core: failed: error="${"wrapped: ".repeat(900)}disk is full"`),
    ]).groups;

    expect(text).toMatch(/^core: failed: .* … .*disk is full$/u);
    expect(text.length).toBeLessThanOrEqual(280);
  });

  it.each([0, 150, 260, 16_370, 40_000])("keeps no secret that stands after %i characters", (length) => {
    const secrets = "hvs.CAESIJcanarycanarycanary0123456789 postgres://vault:canary-pw@db:5432/x";
    const filler = "x ".repeat(length / 2);
    const lines = [
      logged(T0, "ERROR", `core: a: error="${filler}${secrets} ${filler}"`),
      `Error starting: ${filler}${secrets}`,
    ];

    expect(JSON.stringify(summarize(lines))).not.toContain("canary");
  });
});
