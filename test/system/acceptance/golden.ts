import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";

const FOLDER = join(packageRoot, "test", "fixtures", "exposition");

/** Series whose values change at every scrape. The tests of their collectors check the values. */
const MOVING =
  /_(?:seconds|bytes|index_lag|encryptions|term|requests|seconds_total)$|^sealwatch_(?:leases|tokens|lease_walk_\w+|(?:cluster_leader_changes|requests|raft_commits|audit_writes)_total)$/u;

/** Series that depend on the timing of Vault's ten-minute gauges or of a lease walk, and not on the cluster's state. */
const BY_THE_CLOCK = /^sealwatch_(?:build_info|tokens|leases_expiring|lease_walk_)|lease-walk/u;

/**
 * Series of runbooks and their runs, which grow with every runbook, of subsystems, and of problems and outcomes, which
 * are evaluated over several polls: they have tests of their own (test/runs/metrics.test.ts,
 * test/app/subsystems.test.ts, test/diagnosis).
 */
const ELSEWHERE = /^sealwatch_(?:runs|run|runbook|part|problem|expiry|mount|requests_refused)(?:_|\{)/u;

/** Series that depend on the machine of the test, and on which node responded to the others when they joined. */
const BY_CHANCE = /^sealwatch_(?:host_|server_|logins_total|login_seconds_total)/u;

/**
 * Normalises a metrics page for comparison. It replaces node names with their roles, and drops changing values and the
 * series that match `except`.
 */
export function comparable(page: string, parts: Readonly<Record<string, string>>, except?: RegExp): string {
  const lines = page.split("\n").filter((line) => line.startsWith("sealwatch_"));
  const included = lines.filter(
    (line) => ![BY_THE_CLOCK, ELSEWHERE, BY_CHANCE, except].some((pattern) => pattern?.test(line)),
  );
  return `${included
    .map((line) => withParts(withoutMovingValue(line), parts))
    .toSorted()
    .join("\n")}\n`;
}

/** Waits until a page has stayed the same for 15 s: autopilot notices a dead server only after ten. */
export async function settled(poll: () => Promise<string>): Promise<string> {
  let page = await poll();
  let since = Date.now();
  return await waitFor(
    "a page that stays the same",
    async () => {
      const seen = await poll();
      if (seen !== page) since = Date.now();
      page = seen;
      return Date.now() - since > 15_000 ? page : undefined;
    },
    { timeoutMs: 90_000, everyMs: 250 },
  );
}

/** Whether to overwrite the golden pages with the actual output. Review the diff before you commit it. */
export const isUpdating = process.env["UPDATE_GOLDEN"] === "1";

/** Gives the golden page of a state. */
export async function readGolden(state: string): Promise<string> {
  return await readFile(fileOf(state), "utf8");
}

/** Writes the golden page of a state. */
export async function writeGolden(state: string, page: string): Promise<void> {
  await mkdir(FOLDER, { recursive: true });
  await writeFile(fileOf(state), page);
}

function fileOf(state: string): string {
  return join(FOLDER, `${state}.txt`);
}

function withoutMovingValue(line: string): string {
  const [, series = line, name = ""] = /^((sealwatch_[a-z_]+)(?:\{.*\})?) \S+$/u.exec(line) ?? [];
  return MOVING.test(name) ? `${series} ~` : line;
}

function withParts(line: string, parts: Readonly<Record<string, string>>): string {
  return Object.entries(parts).reduce((text, [node, part]) => text.replaceAll(`"${node}"`, `"${part}"`), line);
}
