import type { Route, RouteContext, SimulatedResponse } from "../route.ts";

export const MONITOR_ROUTES: readonly Route[] = [
  { method: "GET", path: "sys/monitor", needs: ["read"], onStandby: "redirected-by-vault", handle: handleLog },
];

const REFUSED =
  'failed to revoke entry: resp: (*logical.Response)(nil) err: failed to connect to `user=vault database=orders`: 192.0.2.5:5432 (db.example): failed SASL auth: FATAL: password authentication failed for user "vault" (SQLSTATE 28P01)';

/** A real server keeps the stream open; this one closes it after what it would log in a few seconds. */
function handleLog({ state, now }: RouteContext): SimulatedResponse {
  const lines = (state.system.backend === "refuses" ? ["a1", "b2"] : []).map((lease) => ({
    "@level": "error",
    "@message": "failed to revoke lease",
    "@module": "expiration",
    "@timestamp": new Date(now).toISOString(),
    error: REFUSED,
    lease_id: `database/creds/app/${lease}`,
  }));
  const body = lines.map((line) => `${JSON.stringify(line)}\n`).join("");
  return { statusCode: 200, headers: { "content-type": "text/plain; charset=utf-8" }, body };
}
