import { withFlaw } from "../certificates.ts";
import { defineProblem } from "../problem.ts";

/** Mostly the servers got certificates of a new authority, and sealwatch still has the old one's. */
export const certificateUnknownAuthority = defineProblem({
  name: "certificate-unknown-authority",
  severity: "warning",
  says: "sealwatch does not know the authority of the certificate of {node}, and so learns nothing from it.",
  helps:
    "Set `tls.caFile` of {cluster} to the certificate of that authority. Then see that the clients of {cluster} know it too.",
  alert: "VaultCertificateUnknownAuthority",
  settlesMs: 0,
  find: ({ nodes, at }) => withFlaw(nodes, "unknown-authority", at).map(({ name }) => ({ node: name })),
});
