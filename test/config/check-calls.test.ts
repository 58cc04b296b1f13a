import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { loadConfig } from "../../src/config/load.ts";
import { diskReaders } from "../../src/config/readers.ts";
import { formatFinding } from "../../src/lib/finding.ts";
import { packageRoot } from "../../src/lib/package/files.ts";
import { writeSite } from "../actions/own/site.ts";
import { call } from "../cli/captured-io.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const CLUSTERS = "clusters: [{ name: prod, nodes: [{ name: a, address: 'http://127.0.0.1:1' }] }]\n";

async function load(calls: string) {
  const readers = { ...diskReaders, readText: async () => `${CLUSTERS}${calls}` };
  return await loadConfig({ file: "/etc/sealwatch.yaml", env: {}, readers });
}

/** The errors of one call, whose own lines begin at line 6. */
async function errorsOf(lines: string): Promise<readonly string[]> {
  const danger = lines.includes("danger:") ? "timeout: 5s" : "danger: disruptive";
  const inputs = lines.includes("inputs:") ? "" : "\ninputs: { role: { type: string, pattern: '[a-z]+' } }";
  const loading = await load(
    `calls:\n  - name: ours\n${`description: d\n${danger}\n${lines}${inputs}`.replaceAll(/^/gmu, "    ")}`,
  );
  return loading.ok ? [] : loading.findings.map(formatFinding);
}

const POST = "request: { method: POST, path: a/b }";
const deliver = (rest: string): string => `${POST}\ndeliver: { url: "https://a.example", ${rest} }`;

describe("calls in the configuration", () => {
  it("accepts every example of the manual", async () => {
    const manual = await readFile(join(packageRoot, "docs/calls.md"), "utf8");
    const examples = [...manual.matchAll(/```yaml\ncalls:\n(.*?)```/gsu)].map(([, example]) => example);
    const loading = await load(`calls:\n${examples.join("")}`);
    expect(loading.ok ? loading.config.calls.length : loading.findings).toBe(5);
  });

  it("names the line and column of a mistake", async () => {
    expect(await errorsOf('request: { method: POST, path: "a/{rol}" }')).toEqual([
      expect.stringMatching(/^\/etc\/sealwatch.yaml:6:36: .*input "rol".*"role"\?/u),
    ]);
  });

  it.each([
    ["repeatable: false", "this call does nothing"],
    [`danger: notification\n${POST}`, "only be an `http` request"],
    ["danger: notification\nprogram: { argv: [/bin/true] }", "only be an `http` request"],
    [`${POST}\nprogram: { argv: [/bin/true] }`, "`request` is given already"],
    [`${POST}\ndanger: reading`, "must be GET or LIST"],
    ['http: { method: POST, url: "https://a.example" }\ndanger: reading', "must be GET"],
    ['request: { path: "database/creds/{role}" }\ndanger: reading', "makes a new credential"],
    ["request: { method: PUT, path: sys/rotate/root }", "can lead to sys/rotate/root"],
    ['request: { method: PUT, path: "sys/rotate/{role}" }', "can lead to sys/rotate/root"],
    ['request: { method: PUT, path: "sys/{a}/init" }\ninputs: { a: { type: enum, options: [x, rekey] } }', "sys/rekey"],
    ['request: { method: PUT, path: "{role}/x" }', "choose any mount"],
    ["request: { method: PUT, path: a/../sys/init }", "between single slashes"],
    ["request: { method: PUT, path: /v1/a/b }", "begins below /v1/"],
    ['request: { method: PUT, path: "a/${inputs.role}" }', "write {role} without the $"],
    ['request: { method: PUT, path: "a/{b}" }\ninputs: { b: { type: string } }', 'give the input "b" a pattern'],
    ["request: { path: a/b, body: { c: 1 } }", "GET sends no body"],
    ["request: { method: PUT, path: a/b, body: { c: {role} } }", 'write "{role}" in quotes'],
    ['http: { url: "https://{role}.example/x" }', "never chooses the host"],
    ['http: { url: "https://a.example{role}" }', "never chooses the host"],
    ['http: { url: "https://a.example/?token=x" }', "may hold no secret"],
    ['http: { url: "https://a.example", headers: { X-Api-Key: abc } }', "never holds a secret"],
    ["program: { argv: [clean] }", "absolute path"],
    ["program: { argv: [/bin/clean, {role}] }", "text in quotes"],
    ['program: { argv: [/bin/clean, "--role={role}"] }', "a whole argument"],
    ['program: { argv: [/bin/sh, -c, "{role}"] }', "would run this value as a command"],
    [`${POST}\noutputs: { id: { json: data.secret_id } }`, "looks like a secret"],
    [`${POST}\noutputs: { id: { json: auth.clientToken } }`, "looks like a secret"],
    [`${POST}\noutputs: { id: { json: data.data.anything } }`, "looks like a secret"],
    [`${POST}\noutputs: { id: { pattern: ".*" } }`, "name the field with `json`"],
    [`${deliver('body: { a: "{answer.data}" }')}\noutputs: { id: { json: data.x } }`, "looks like a secret"],
    [deliver("body: { a: b }"), "nothing of Vault's answer is delivered"],
    [deliver('wrap: 5m, body: { a: "{answer.data.x}" }'), "a wrapped answer has no data.x"],
    [
      `${POST}\ndeliver: { url: "https://a.example/{answer.data.x}", body: { a: "{answer.data.x}" } }`,
      "only in the body",
    ],
    [`${POST}\nproof: { request: { path: a/b }, changes: true }`, "add `json` or `pattern`"],
    [`${POST}\nproof: { request: { path: a/b }, lacks: c }`, "a `request` with `method: LIST`"],
    [`${POST}\nproof: { request: { method: LIST, path: a }, lacks: "{rol}" }`, 'no input "rol"'],
    [`${POST}\nproof: { request: { method: LIST, path: a }, lacks: b, gone: true }`, "keep one of them"],
    [`${POST}\nproof: { request: { method: LIST, path: a }, json: data.keys, changes: true }`, "write `lacks:"],
    [`${POST}\nrepeatable: true`, "add `proof`"],
    [`${POST}\nclusters: [prd]`, 'there is no cluster "prd"'],
  ])("refuses %j", async (lines, message) => {
    expect(await errorsOf(lines)).toEqual([expect.stringContaining(message)]);
  });

  it("leaves a body as it is written, with Vault's own templates and a key called file", async () => {
    const body = { statement: 'CREATE ROLE "{{name}}"', file: "a.log" };
    const request = { method: "PUT", path: "a/b", body };
    const loading = await load(
      `calls: [${JSON.stringify({ name: "a", description: "d", danger: "reversible", request })}]`,
    );
    expect(loading.ok && loading.config.calls[0]?.request?.body).toEqual(body);
  });

  it("lets lint know the calls of --config, and says so when it knows none", async () => {
    await using folder = await temporaryDirectory();
    const inputs = { days: { type: "int", min: 7 } };
    const calls = [
      { name: "clean", description: "d", danger: "reversible", inputs, program: { argv: ["/missing", "{days}"] } },
    ];
    const file = await writeSite(folder.path, { calls }, { ours: [{ id: "a", do: "clean", with: { days: 7 } }] });
    const runbook = join(folder.path, "runbooks/ours.yaml");
    const lint = async (...more: string[]) => {
      const { out, err } = await call(["runbook", "lint", runbook, ...more]);
      return `${err}${out}`;
    };
    expect(await lint("--config", file)).toBe("1 runbook(s) good, 0 finding(s)");
    expect(await lint()).toContain("name that file with --config");
    await writeFile(runbook, (await readFile(runbook, "utf8")).replace("days: 7", "days: 1"));
    expect(await lint("--config", file)).toContain("must be at least 7");
  });
});
