import { join } from "node:path";
import { describe } from "@jest/globals";
import { AUDIT_DEVICES } from "../../../src/demo/openbao/server-config.ts";
import { standbysOf } from "../runbooks/drills/inspect.ts";
import { createSealable } from "../../support/namespaces.ts";
import { describeWith } from "../../support/real.ts";
import { slowDownDisk } from "../../support/slow-disk.ts";
import { keepRequesting } from "./application.ts";
import { joinAnew, write } from "./operator.ts";
import { runIncidents } from "./run-incidents.ts";
import type { Incident } from "./incident.ts";

const INCIDENTS: readonly Incident[] = [
  {
    title: "Each write to the leader's audit log takes 25 ms, and requests queue for it",
    problem: "slow-requests",
    advice: "show which device is slow. Check its disk, or the network to its receiver.",
    make: async ({ cluster, watch, hold }) => {
      await watch();
      const leader = await cluster.activeNode();
      const { name, pid = 0, directory } = leader;
      const logs = AUDIT_DEVICES.map(({ file }) => join(directory, file));
      const disk = hold(slowDownDisk(pid, 25, logs));
      // The log takes 20 requests a second. The application and the scrapes make about five, whatever the queue.
      const clients = hold(keepRequesting(32, async () => await cluster.call(leader, "GET", "auth/token/lookup-self")));
      return { node: name, heal: async () => await disk.mend().then(clients[Symbol.dispose]) };
    },
  },
  {
    title: "A namespace with its own key shares is sealed",
    only: "openbao",
    problem: "sealed-namespace",
    leavesNoTrace: true,
    make: async ({ cluster, watch }) => {
      const unseal = await createSealable(cluster, "team");
      await watch();
      await write(cluster, "sys/namespaces/team/seal");
      return { heal: unseal };
    },
  },
  {
    title: "A dead node is removed from raft, and none takes its place",
    problem: "too-few-voters",
    beside: ["non-member"],
    finding: "outside raft",
    advice: "can only join with an empty data directory",
    harmful: ["restart"],
    make: async ({ cluster, watch }) => {
      await watch();
      const [node] = await standbysOf(cluster);
      await node.kill();
      await write(cluster, "sys/storage/raft/remove-peer", { server_id: node.name });
      return { heal: async () => await joinAnew(node) };
    },
  },
];

describe("incidents without a public report,", () => {
  describeWith(["vault", "strace", "prometheus", "alertmanager"], "on HashiCorp Vault", () => {
    runIncidents("vault", INCIDENTS);
  });

  describeWith(["openbao", "strace", "prometheus", "alertmanager"], "on OpenBao", () => {
    runIncidents("openbao", INCIDENTS);
  });
});
