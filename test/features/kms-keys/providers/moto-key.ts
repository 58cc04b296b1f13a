import {
  CancelKeyDeletionCommand,
  CreateAliasCommand,
  CreateKeyCommand,
  DisableKeyCommand,
  EnableKeyCommand,
  KMSClient,
  ListKeyRotationsCommand,
  RotateKeyOnDemandCommand,
  ScheduleKeyDeletionCommand,
} from "@aws-sdk/client-kms";
import { MOTO_KEYS } from "../../../support/moto.ts";

export const REGION = "eu-central-1";

/** Creates a key in moto, with what its owner can do to it. */
export async function createMotoKey(endpoint: string, alias: string) {
  const client = new KMSClient({ region: REGION, endpoint, credentials: MOTO_KEYS });
  const { KeyMetadata: { KeyId = "", Arn = "", CreationDate } = {} } = await client.send(new CreateKeyCommand());
  await client.send(new CreateAliasCommand({ AliasName: alias, TargetKeyId: KeyId }));
  return {
    id: KeyId,
    arn: Arn,
    createdAt: CreationDate?.getTime(),
    /** Returns the time of the rotation. */
    rotate: async () => {
      await client.send(new RotateKeyOnDemandCommand({ KeyId }));
      return (await client.send(new ListKeyRotationsCommand({ KeyId }))).Rotations?.at(-1)?.RotationDate?.getTime();
    },
    disable: async () => {
      await client.send(new DisableKeyCommand({ KeyId }));
    },
    enable: async () => {
      await client.send(new EnableKeyCommand({ KeyId }));
    },
    /** Returns the time of the deletion. */
    scheduleDeletion: async () =>
      (await client.send(new ScheduleKeyDeletionCommand({ KeyId, PendingWindowInDays: 7 }))).DeletionDate?.getTime(),
    cancelDeletion: async () => {
      await client.send(new CancelKeyDeletionCommand({ KeyId }));
    },
    [Symbol.dispose]: () => client.destroy(),
  };
}
