import type { Timestamp } from "../../lib/clock.ts";
import { FailureError } from "../../lib/failure.ts";
import { sysKeyStatus } from "../../vault/endpoints/keys.ts";
import { callBudget } from "../observation/call-budget.ts";
import { defineFact } from "./fact.ts";

const DEADLINE_SHARE = 0.4;
const LEASES = "expire_num_leases";

/** When the key that encrypts storage was made. */
export const keyringSince = defineFact<Timestamp>({
  policy: [],
  collector: "keyring",
  read: async (reads) => {
    const { installedAtSeconds } = await (await reads.active()).read(sysKeyStatus, callBudget(reads, DEADLINE_SHARE));
    return 1000 * (installedAtSeconds ?? missing("the age of the encryption key: sys/key-status has no install time"));
  },
});

export const leaseCount = defineFact<number>({
  policy: [],
  native: [LEASES],
  collector: "leases",
  read: async ({ native }) =>
    (await native()).find(({ name }) => name === LEASES)?.value ??
    missing(`the number of leases: the active node's metrics have no vault_${LEASES}`),
});

/** How many irrevocable leases each affected mount has. */
export const irrevocable = defineFact<readonly number[]>({
  policy: [],
  native: ["expire_num_irrevocable_leases"],
  collector: "leases",
  read: async (reads) =>
    Object.values((await (await reads.active()).irrevocableLeases(callBudget(reads, DEADLINE_SHARE))).byMountAccessor),
});

function missing(what: string): never {
  throw new FailureError({ reason: "not-found", retryable: true, message: `cannot see ${what}` });
}
