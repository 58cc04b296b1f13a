import { z } from "zod";
import { parseAnswer } from "../answer.ts";
import type { CallOptions, VaultTransport } from "../transport.ts";

/** Time for a revocation to arrive: Vault takes none for a token that has expired. */
const LAST_SECONDS = 2;

const Answer = z.object({ auth: z.object({ lease_duration: z.number() }) });

/**
 * Sends `PUT auth/token/renew-accessor` (token, `update`) for two seconds, after which Vault refuses the token. False for a periodic one, which
 * gets its whole period whatever is asked. Throws reason `refused` for one that is not renewable, as root tokens are.
 */
export async function expireAccessor(
  transport: VaultTransport,
  accessor: string,
  options: CallOptions = {},
): Promise<boolean> {
  const path = "auth/token/renew-accessor";
  const body = { accessor, increment: LAST_SECONDS };
  const response = await transport.request({ ...options, method: "PUT", path, body, token: "operate" });
  return parseAnswer(transport, path, Answer, response).auth.lease_duration <= LAST_SECONDS;
}
