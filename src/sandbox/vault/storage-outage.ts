import { errors } from "./route.ts";
import type { RouteContext, SimulatedResponse } from "./route.ts";

const POSTGRESQL =
  "failed to connect to `user=vault database=vault`: dial tcp 127.0.0.1:5432: connect: connection refused";
const CONSUL =
  'Get "http://127.0.0.1:8500/v1/kv/vault/core/lock": dial tcp 127.0.0.1:8500: connect: connection refused';

/** Undefined where the node responds as usual: while it is sealed, and from the cache of an OpenBao standby. */
export function handleWithoutStorage(path: string, { state, node }: RouteContext): SimulatedResponse | undefined {
  const { product, storage } = state.settings;
  if (state.isStorageDown !== true || node.sealed) return undefined;
  const isCached = product === "openbao" && node.follows !== undefined;
  if (isCached && (path === "sys/health" || path === "sys/seal-status")) return undefined;
  if (path === "sys/health") return { statusCode: 500, body: { errors: [] } };
  return errors(500, storage === "consul" ? CONSUL : POSTGRESQL);
}
