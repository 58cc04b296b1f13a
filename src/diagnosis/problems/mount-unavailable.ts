import { defineProblem } from "../problem.ts";

/** Limits the alerts if a whole plugin directory is missing. */
const MOST_FINDINGS = 20;

/** A node becomes active although a plugin is missing, and still lists its mount. */
export const mountUnavailable = defineProblem({
  name: "mount-unavailable",
  severity: "warning",
  says: "The plugin of {mount} ({cluster}) is not running, so every request to that mount fails.",
  helps:
    "Install and register the plugin on every node, then run `vault plugin reload -mounts={mount}`. Do not disable the mount: that deletes its data.",
  runbook: "clients-failing",
  alert: "VaultMountUnavailable",
  // Vault starts a plugin again that has crashed, and the next request is due after 30 s.
  settlesMs: 60_000,
  needs: ["dependencies"],
  find: ({ dependencies }) =>
    dependencies.all
      .flatMap(({ subject, found }) => (found?.fault === undefined ? [] : [{ mount: subject, detail: found.fault }]))
      .slice(0, MOST_FINDINGS),
});
