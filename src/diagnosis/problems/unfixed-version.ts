import { parseVersion } from "../../vocabulary/version.ts";
import type { NodeStatus } from "../observation/observation.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** When this table was last checked. More release lines may have ended since, and newer ones are missing. */
const AS_OF = "2026-12-22";

/** The oldest release line that gets fixes, and older lines that get them for Enterprise customers until a date. */
const FIXES = {
  vault: { from: [2, 2], enterprise: { "1.19": "2027-04-30", "1.21": "2027-04-30" } },
  openbao: { from: [2, 6], enterprise: {} },
} as const;

/** Has no alert, because it stays true for months. */
export const unfixedVersion = defineProblem({
  name: "unfixed-version",
  severity: "warning",
  traits: { impact: "advisory", doctorRule: "version" },
  says: "{cluster} runs a version that gets no security fixes any more.",
  helps: "Plan an upgrade to the newest version; the runbook carries it out node by node.",
  runbook: "upgrade",
  settlesMs: 0,
  find: ({ nodes, at }) => {
    const versions = nodes.flatMap(({ membership, status }) =>
      membership !== "stranger" && status !== undefined && isUnfixed(status, at) ? [status.version] : [],
    );
    return versions.length === 0 ? [] : [{ detail: `${[...new Set(versions)].join(", ")}, as of ${AS_OF}` }];
  },
});

function isUnfixed({ version: text, health }: NodeStatus, at: number): boolean {
  const version = parseVersion(text);
  if (version === undefined || health === undefined) return false;
  const { from, enterprise } = health.hasVaultOnlyKeys ? FIXES.vault : FIXES.openbao;
  const [major, minor] = version.numbers;
  if (major > from[0] || (major === from[0] && minor >= from[1])) return false;
  const until = health.enterprise
    ? Object.entries(enterprise).find(([line]) => line === `${major}.${minor}`)?.[1]
    : undefined;
  return until === undefined || at > Date.parse(until);
}
