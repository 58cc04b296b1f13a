import { execFile } from "node:child_process";
import { cp, mkdir, readdir, readFile, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { promisify } from "node:util";
import { describe, expect, it } from "@jest/globals";
import { call } from "../../cli/captured-io.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { root } from "./planted-tree.ts";

const example = join(root, "docs/examples/own-runbooks");
const DAY_SECONDS = 86_400;

async function script(name: string, ...args: readonly string[]): Promise<string> {
  return (await promisify(execFile)(join(example, "scripts", name), args, { env: {} })).stdout;
}

describe("the example of one's own runbooks", () => {
  it("has a configuration that is good once its files are there", async () => {
    await using folder = await temporaryDirectory();
    const { path } = folder;
    await cp(example, path, { recursive: true });
    await mkdir(join(path, "snapshots/prod"), { recursive: true });
    for (const name of ["ca.pem", "database-ca.pem"]) await writeFile(join(path, name), rootCertificates[0] ?? "");
    for (const name of ["read-token", "secret-id", "database-password"])
      await writeFile(join(path, name), "example", { mode: 0o600 });
    const file = join(path, "sealwatch.yaml");
    const text = (await readFile(file, "utf8")).replaceAll(/\/etc\/sealwatch|\/mnt/gu, path);
    await writeFile(file, text);

    const { code, out, err } = await call(["config", "check", file]);

    expect({ code, err }).toEqual({ code: 0, err: "" });
    expect(out).toContain("schedule weekly-snapshot: starts weekly-snapshot next on Monday");
  });

  it("has a script that deletes only the old files whose names match", async () => {
    await using folder = await temporaryDirectory();
    const node = join(folder.path, "vault-0");
    await mkdir(join(node, "kept"), { recursive: true });
    const ages = { "audit.log": 90, "audit.log.1": 13.9, "audit.log.2": 14.1, "kept/audit.log.3": 90 };
    for (const [name, days] of Object.entries(ages)) {
      const time = Date.now() / 1000 - days * DAY_SECONDS;
      await writeFile(join(node, name), "");
      await utimes(join(node, name), time, time);
    }
    const old = [folder.path, "vault-0", "audit.log.*", "14"];

    expect(await script("old-files", "count", ...old)).toBe("file: audit.log.2\ntotal: 1\n");
    expect(await script("old-files", "delete", ...old)).toBe("file: audit.log.2\ntotal: 1\n");
    expect(await script("old-files", "count", ...old)).toBe("total: 0\n");
    expect((await readdir(node)).toSorted()).toEqual(["audit.log", "audit.log.1", "kept"]);
  });

  it("has scripts that fail on a missing folder, instead of finding it empty", async () => {
    expect(await script("disk-usage", example, "scripts")).toMatch(/^\{"percent": \d+, "free_mb": \d+\}\n$/u);
    await expect(script("disk-usage", example, "missing")).rejects.toThrow("missing");
    await expect(script("old-files", "count", example, "missing", "*", "14")).rejects.toThrow("missing");
  });
});
