import { formatDuration } from "../../lib/duration.ts";
import { formatNotAfter, findCertificatesWithFlaw } from "../observation/certificates.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** Often the file has been renewed, but the process still serves the old certificate. */
export const certificateEndsSoon = defineProblem({
  name: "certificate-ends-soon",
  severity: "warning",
  traits: {
    impact: "advisory",
    doctorRule: "certificate",
    narrowerAlerts: ["VaultCertificateEndsInDays", "VaultCertificateEndsInHours"],
  },
  says: "The certificate of {node} ({cluster}) expires soon.",
  helps: [
    "Renew it, unless a new one is on its disk.",
    { orders: "sighup", text: "Then send SIGHUP to the process of {node}: it serves the new one." },
    "No restart is needed.",
  ],
  alert: "VaultCertificateEndsSoon",
  runbook: "certificate-expiry",
  settlesMs: 0,
  find: ({ nodes, last, at }) =>
    findCertificatesWithFlaw([...nodes, ...(last.balancers?.value ?? [])], "ends-soon", at).map(
      ({ name, certificate }) => ({
        node: name,
        detail: `on ${formatNotAfter(certificate)} UTC, in ${formatDuration(certificate.chainNotAfter - at)}`,
      }),
    ),
});
