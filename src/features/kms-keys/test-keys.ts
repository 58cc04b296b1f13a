import { z } from "zod";
import { KEY_CONDITIONS, KEY_PROVIDERS } from "../../vocabulary/key-condition.ts";

/** The result of `kms.keys`. Unlike `kms`, it does not affect the nodes. */
export const KeySetting = z.strictObject({
  provider: z.enum(KEY_PROVIDERS).optional().describe("Its provider; at first aws."),
  state: z.enum(KEY_CONDITIONS).optional().describe("What sealwatch finds when it asks; at first enabled."),
  roundTrip: z
    .enum(["worked", "failed", "not-tried"])
    .optional()
    .describe("The result of the round trip while the key is enabled; at first not-tried."),
});
export type KeySetting = z.infer<typeof KeySetting>;

export const TEST_CLUSTER_KEYS = {
  kmsKey: KeySetting.optional().describe("A key of `kmsKeys`, named unseal; without it none is configured."),
};

export const TEST_CHANGE_KEYS = {
  kmsKey: KeySetting.optional().describe("What `kms.keys` finds from now on; what is left out stays as it is."),
};
