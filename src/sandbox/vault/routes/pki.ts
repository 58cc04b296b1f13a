import { DAY_MS } from "../../../vocabulary/alert-thresholds.ts";
import { certificateWithDates, crlWithDates } from "../der.ts";
import { enveloped, type Route, type RouteContext, type SimulatedResponse } from "../route.ts";

const ISSUER = "1a2b3c4d-0000-4000-8000-000000000001";
const HOUR_MS = DAY_MS / 24;

const open = (path: string, handle: Route["handle"]): Route => ({
  method: "GET",
  path,
  onStandby: "read",
  isConfigured: ({ system }) => system.pki !== undefined,
  handle,
});
const guarded = (path: string, data: (context: RouteContext) => unknown): Route => ({
  ...open(path, (context) => enveloped(data(context))),
  needs: [path.endsWith("/") ? "list" : "read"],
});

/** The engine at `pki/` has the issuer `root`, and the role `web` with a TTL of a day. Its CRL is published. */
export const PKI_ROUTES: readonly Route[] = [
  open("pki/issuers/", () =>
    enveloped({ keys: [ISSUER], key_info: { [ISSUER]: { issuer_name: "root", is_default: true, key_id: ISSUER } } }),
  ),
  open("pki/issuer/+/json", (context) => enveloped(issuerOf(context))),
  open("pki/issuer/+/crl/der", handleCrl),
  guarded("pki/issuer/+", (context) => ({ ...issuerOf(context), leaf_not_after_behavior: "err" })),
  guarded("pki/roles/", () => ({ keys: ["web"] })),
  guarded("pki/roles/web", () => ({ ttl: DAY_MS / 1000, max_ttl: 0, issuer_ref: "default", not_after: "" })),
  guarded("pki/config/urls", () => ({ crl_distribution_points: ["https://vault.example/v1/pki/crl"] })),
  guarded("pki/config/crl", () => ({ auto_rebuild: false, auto_rebuild_grace_period: "12h", expiry: "72h" })),
  guarded("sys/mounts/pki/tune", () => ({ default_lease_ttl: 2_764_800, max_lease_ttl: 2_764_800 })),
];

function issuerOf({ state: { system } }: RouteContext): object {
  const leftMs = system.pki === "issuer too short" ? 23 * HOUR_MS : 365 * DAY_MS;
  const certificate = certificateWithDates("example.org", system.startedAt - 365 * DAY_MS, system.startedAt + leftMs);
  return { issuer_id: ISSUER, issuer_name: "root", certificate, ca_chain: [certificate] };
}

function handleCrl({ state: { system } }: RouteContext): SimulatedResponse {
  const builtAt = system.startedAt - (system.pki === "crl expired" ? 73 * HOUR_MS : 0);
  const body = crlWithDates("example.org", builtAt, builtAt + 72 * HOUR_MS);
  return { statusCode: 200, headers: { "content-type": "application/pkix-crl" }, body };
}
