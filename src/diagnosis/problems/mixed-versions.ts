import { defineProblem } from "../evaluation/problem.ts";

export const mixedVersions = defineProblem({
  name: "mixed-versions",
  severity: "warning",
  traits: { doctorRule: "version" },
  says: "The nodes of {cluster} run different versions: that is expected only during an upgrade.",
  helps: [
    {
      orders: "restart",
      at: "every-node",
      text: "Finish the upgrade: the standbys first, one at a time, and the leader last.",
    },
  ],
  runbook: "upgrade",
  alert: "VaultVersionsDiffer",
  settlesMs: 24 * 3_600_000,
  find: ({ nodes }) => {
    const reported = nodes.flatMap(({ name, membership, status }) =>
      membership === "stranger" || status === undefined || status.version === ""
        ? []
        : [{ name, version: status.version }],
    );
    if (new Set(reported.map(({ version }) => version)).size < 2) return [];
    return [{ detail: reported.map(({ name, version }) => `${name} ${version}`).join(", ") }];
  },
});
