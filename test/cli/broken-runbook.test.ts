import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { toGate } from "../runs/engine/run-specification.ts";
import { textLike } from "../support/text-matchers.ts";
import { call } from "./captured-io.ts";
import { startClusterFiles, type ClusterFiles } from "./cluster-files.ts";
import { keepRuns } from "./stored-runs.ts";

const GOOD = `id: good
title: It is good
meaning: m
impact: i
verify: v
escalate: e
inputs:
  cluster: { type: cluster }
steps:
  - { id: hello, say: "hello" }
`;

/** A cluster whose folder of runbooks has a good one and one that somebody saved half-written. */
async function startHalfWritten(): Promise<ClusterFiles & { readonly half: string }> {
  const files = await startClusterFiles();
  const runbooks = join(files.directory, "runbooks");
  const half = join(runbooks, "half.yaml");
  await mkdir(runbooks);
  await writeFile(join(runbooks, "good.yaml"), GOOD);
  await writeFile(half, "id: half\ntitle: Half\n");
  const { appendFile } = await import("node:fs/promises");
  await appendFile(files.config, `runbooks: { directory: ${JSON.stringify(runbooks)} }\n`);
  return { ...files, half };
}

describe("a half-written runbook in the folder", () => {
  it("does not affect commands that need no runbook, which never read it", async () => {
    await using files = await startHalfWritten();
    await keepRuns(files, { R1: toGate });
    for (const args of [["status"], ["runs"], ["locks"], ["run", "export", "R1"], ["run", "verify", "R1"]]) {
      const { code, err } = await call([...args, "--config", files.config]);
      expect({ args, code, err }).toEqual({ args, code: 0, err: "" });
    }
    const { code, out } = await call(["note", "R1", "we are on it", "--config", files.config]);
    expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining("note") });
  });

  it("keeps no other from being started, and says of itself what is to be corrected", async () => {
    await using files = await startHalfWritten();
    const good = await call(["run", "good", "cluster=prod", "--config", files.config]);
    expect(good).toMatchObject({ code: 0, out: expect.stringContaining("hello") });
    expect(good.err).not.toContain("half");
    const half = await call(["run", "half", "cluster=prod", "--config", files.config]);
    expect(half.code).toBe(2);
    expect(half.err).toContain(
      `the runbook half cannot be started until this is corrected: ${files.half}:1:1: "meaning"`,
    );
    const none = await call(["run", "godo", "cluster=prod", "--config", files.config]);
    expect(none.err).toMatch(/nothing was started.*`sealwatch run good cluster=prod/u);
  });

  it("is reported by doctor with its position, and refused by config check", async () => {
    await using files = await startHalfWritten();
    const { code, out } = await call(["doctor", "--json", "--config", files.config]);
    expect(code).toBe(1);
    const rows = (JSON.parse(out) as { rule: string }[]).filter(({ rule }) => rule === "runbooks");
    expect(rows[0]).toMatchObject({ level: "ok", seen: "1 loaded: good" });
    expect(rows[1]).toMatchObject({
      level: "problem",
      seen: textLike('half cannot be started: "meaning" is missing ... text'),
      fix: `correct ${files.half}:1:1`,
    });
    const check = await call(["config", "check", files.config]);
    expect(check.code).toBe(2);
    expect(check.err).toContain(`${files.half}:1:1: "meaning" is missing`);
  });
});
