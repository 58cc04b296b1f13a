import type { StreamedEndpoint } from "../endpoint.ts";

/** 32 MiB: more than a hundred times what a busy node has, and still read within a scrape. A page that never ends costs no more than that. */
const MAX_BYTES = 32 * 1024 * 1024;

/** `GET sys/metrics?format=prometheus` (token, `read`): Vault's own metrics as text; a plain standby answers 307, reason `standby`. */
export const sysMetrics: StreamedEndpoint = {
  path: "sys/metrics",
  query: { format: "prometheus" },
  token: "read",
  maxBytes: MAX_BYTES,
};
