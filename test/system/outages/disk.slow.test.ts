import { join } from "node:path";
import { AUDIT_DEVICES } from "../../../src/demo/openbao/server-config.ts";
import { describeWith } from "../../support/real.ts";
import { hangDisk } from "../../support/slow-disk.ts";
import { every } from "./application.ts";
import { restart } from "./operator.ts";
import { waitForSeries } from "./surfaces.ts";
import { runIncidents } from "./run-incidents.ts";
import type { ActiveIncident, IncidentEnvironment, Incident } from "./incident.ts";

/** Hangs the leader's disk under raft, or under these files. The fix kills its process while the disk still hangs. */
async function hangLeader(
  { cluster, hold }: IncidentEnvironment,
  files: readonly string[] = ["data/raft/raft.db"],
): Promise<Required<ActiveIncident>> {
  const leader = await cluster.activeNode();
  const paths = files.map((file) => join(leader.directory, file));
  const disk = hold(await hangDisk(leader.pid ?? 0, paths));
  const heal = async (): Promise<void> => {
    const killed = leader.kill();
    await cluster.activeNode();
    await disk.mend();
    await killed;
    await restart(leader);
  };
  return { node: leader.name, heal };
}

/** A blocked write holds one of the cache's 256 locks, so with the cache a random set of reads would block too. */
const NO_CACHE = "disable_cache = true";

const UNDER_AUDIT = {
  report: "V5",
  title: "The leader's disk hangs under its audit logs",
  advice: "Resume or restart its log shipper or receiver, or remount the disk.",
  harmful: ["step-down", "sighup"],
  make: async (environment: IncidentEnvironment) => {
    await environment.watch();
    return await hangLeader(
      environment,
      AUDIT_DEVICES.map(({ file }) => file),
    );
  },
} as const;

const INCIDENTS: readonly Incident[] = [
  {
    report: "V5",
    title: "The leader's disk hangs: it goes on leading, and writes nothing",
    problem: "leader-writes-nothing",
    harmful: ["step-down", "peers.json"],
    extraConfig: NO_CACHE,
    make: async (environment) => {
      await environment.watch();
      return await hangLeader(environment);
    },
  },
  {
    report: "V5",
    title: "The leader's disk hangs, and it is told to step down: now it answers no request at all",
    problem: "hanging-leader",
    harmful: ["step-down", "remove", "peers.json"],
    extraConfig: NO_CACHE,
    make: async (environment) => {
      const { cluster, watch } = environment;
      const prometheus = await watch();
      const made = await hangLeader(environment);
      await waitForSeries(prometheus, 'sealwatch_problem{problem="leader-writes-nothing"}');
      await cluster.call(cluster.node(made.node), "PUT", "sys/step-down");
      return made;
    },
  },
  {
    report: "V5",
    title: "The leader's disk hangs in a busy cluster: so many writes wait that it answers nothing",
    problem: "hanging-leader",
    harmful: ["step-down", "remove", "peers.json"],
    extraConfig: NO_CACHE,
    make: async (environment) => {
      const { cluster, watch, hold } = environment;
      await watch();
      const made = await hangLeader(environment);
      const leader = cluster.node(made.node);
      hold(
        every(20, async (turn) => turn < 600 && (await cluster.call(leader, "POST", `cubbyhole/${turn}`, { turn }))),
      );
      return made;
    },
  },
  // Vault gives up on a device after 10 s; OpenBao waits for ever.
  { ...UNDER_AUDIT, only: "vault", problem: "no-audit-device-writes" },
  { ...UNDER_AUDIT, only: "openbao", problem: "audit-device-blocks" },
];

describeWith(
  ["vault", "strace", "prometheus", "alertmanager"],
  "incidents with the leader's disk, on HashiCorp Vault",
  () => {
    runIncidents("vault", INCIDENTS);
  },
);

describeWith(
  ["openbao", "strace", "prometheus", "alertmanager"],
  "incidents with the leader's disk, on OpenBao",
  () => {
    runIncidents("openbao", INCIDENTS);
  },
);
