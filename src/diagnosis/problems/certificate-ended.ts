import { formatNotAfter, findCertificatesWithFlaw } from "../observation/certificates.ts";
import { defineProblem } from "../evaluation/problem.ts";

/** Clients that verify the certificate fail, including sealwatch, while the cluster itself is healthy. */
export const certificateEnded = defineProblem({
  name: "certificate-ended",
  severity: "critical",
  traits: { doctorRule: "certificate", affectsRequests: true },
  says: "The certificate of {node} has expired: clients of {cluster} cannot connect to it. The node is still running.",
  helps: [
    "Renew the certificate, unless a new one is on the disk of {node}.",
    {
      orders: "sighup",
      text: "Then send SIGHUP to the process of {node}: it serves the new one, if certificate and key match.",
    },
    "No restart is needed.",
  ],
  forbids: {
    remove: "{node} runs and has its data",
    "peers.json": "the nodes with expired certificates are running and have their data",
  },
  explains: ["refusing-node"],
  alert: "VaultCertificateEnded",
  runbook: "certificate-expiry",
  settlesMs: 0,
  find: ({ nodes, last, at }) =>
    findCertificatesWithFlaw([...nodes, ...(last.balancers?.value ?? [])], "ended", at).map(
      ({ name, certificate }) => ({
        node: name,
        detail: `on ${formatNotAfter(certificate)} UTC`,
        since: certificate.chainNotAfter,
      }),
    ),
});
