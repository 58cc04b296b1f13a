import { standbysOf } from "../runbooks/drills/inspect.ts";
import { describeWith } from "../../support/real.ts";
import { showOldCertificate } from "./old-certificate.ts";
import { reload } from "./operator.ts";
import { runIncidents } from "./run-incidents.ts";
import type { Incident } from "./incident.ts";

const ADVICE = "The listener's `tls_cert_file` may be renewed already.";

const INCIDENTS: readonly Incident[] = [
  {
    report: "V13",
    title: "A certificate was renewed on disk, and the old one is still served two days before its end",
    problem: "certificate-ends-soon",
    finding: "(active): expires in 1d 23h",
    advice: ADVICE,
    make: async ({ cluster, watch }) => {
      await watch();
      const leader = await cluster.activeNode();
      await showOldCertificate(cluster, leader, 2);
      return { node: leader.name, heal: async () => reload(leader) };
    },
  },
  {
    report: "V13",
    title: "The leader and a standby still serve their old certificates, which have ended",
    problem: "certificate-ended",
    finding: "(active): expired 1d ago",
    advice: ADVICE,
    harmful: ["remove", "peers.json"],
    unwatched: true,
    make: async ({ cluster }) => {
      const leader = await cluster.activeNode();
      const [standby] = await standbysOf(cluster);
      for (const node of [leader, standby]) await showOldCertificate(cluster, node, -1);
      return { node: leader.name, heal: async () => [leader, standby].forEach(reload) };
    },
  },
];

describeWith(
  ["vault", "openssl", "prometheus", "alertmanager"],
  "incidents with certificates, on HashiCorp Vault",
  () => {
    runIncidents("vault", INCIDENTS, { tls: true });
  },
);

describeWith(["openbao", "openssl", "prometheus", "alertmanager"], "incidents with certificates, on OpenBao", () => {
  runIncidents("openbao", INCIDENTS, { tls: true });
});
