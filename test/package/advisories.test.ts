import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { findAdvisories } from "./advisories.ts";

jest.setTimeout(60_000);

const PROJECT = { name: "project", version: "1.0.0", dependencies: { leaky: "1.0.0" } };
const LOCK = { lockfileVersion: 3, packages: { "": PROJECT, "node_modules/leaky": { version: "1.0.0" } } };
const LEAKY = { name: "leaky", "dist-tags": { latest: "1.0.0" }, versions: { "1.0.0": { version: "1.0.0" } } };
const ADVISORY = { id: 1, title: "It leaks", severity: "high", vulnerable_versions: "<2" };

describe("the search for known advisories", () => {
  it.each([
    { registry: "knows one", status: 200, answer: { leaky: [ADVISORY] }, found: ["leaky (high)"] },
    { registry: "knows none", status: 200, answer: {}, found: [] },
    { registry: "has no audits", status: 405, answer: {}, found: undefined },
  ])("gives $found if the registry $registry", async ({ status, answer, found }) => {
    await using directory = await temporaryDirectory();
    await writeFile(join(directory.path, "package.json"), JSON.stringify(PROJECT));
    await writeFile(join(directory.path, "package-lock.json"), JSON.stringify(LOCK));
    await using server = createServer((request, response) => {
      const isAudit = request.method === "POST";
      response.writeHead(isAudit ? status : 200, { "content-type": "application/json" });
      response.end(JSON.stringify(isAudit ? answer : LEAKY));
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const registry = `--registry=http://127.0.0.1:${(server.address() as AddressInfo).port}`;

    expect(await findAdvisories(directory.path, registry, `--cache=${directory.path}/cache`)).toEqual(found);
  });
});
