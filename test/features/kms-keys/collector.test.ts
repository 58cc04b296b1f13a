import { describe, expect, it } from "@jest/globals";
import { createKmsKeyCollector } from "../../../src/features/kms-keys/collector.ts";
import { DENIED, DOOMED, fakeKeyWatch } from "./fake-watch.ts";
import { fakeCluster } from "../../exporter/cluster-fixture.ts";
import { outcomeOf, samplesOf } from "../../exporter/scrape.ts";

const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "sealed" }] });

describe("kms-key collector", () => {
  it("writes the state and the time of the deletion, also when no node is unsealed", async () => {
    const collector = createKmsKeyCollector(async () => [
      fakeKeyWatch(DOOMED),
      fakeKeyWatch(DENIED, "unseal", "stage"),
    ]);

    expect(await samplesOf(cluster, collector)).toBe(
      `sealwatch_kms_key_info{vault_cluster="prod",key="unseal",provider="aws"} 1
sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"} 1
sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="enabled"} 0
sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="disabled"} 0
sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="pending-deletion"} 1
sealwatch_kms_key_state{vault_cluster="prod",key="unseal",state="unavailable"} 0
sealwatch_kms_key_deletion_timestamp_seconds{vault_cluster="prod",key="unseal"} 1800000000`,
    );
  });

  it("writes no state for a key that cannot be read, says why, and fails", async () => {
    expect(
      await outcomeOf(
        cluster,
        createKmsKeyCollector(async () => [fakeKeyWatch(DENIED)]),
      ),
    ).toEqual({
      samples: `sealwatch_kms_key_info{vault_cluster="prod",key="unseal",provider="aws"} 1
sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"} 0
sealwatch_kms_key_failure_info{vault_cluster="prod",key="unseal",reason="denied"} 1`,
      reason: "denied",
    });
  });

  it("writes expiry, rotations and the round trip, and no state for a key that its service does not show", async () => {
    const times = { deletionAt: undefined, expiresAt: 3000, rotatedAt: 1000, rotatesAt: 2000 };
    const watch = fakeKeyWatch({ description: { state: "unknown", ...times }, roundTrip: "worked" });

    expect(
      await samplesOf(
        cluster,
        createKmsKeyCollector(async () => [watch]),
      ),
    ).toBe(
      `sealwatch_kms_key_info{vault_cluster="prod",key="unseal",provider="aws"} 1
sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"} 1
sealwatch_kms_key_expiry_timestamp_seconds{vault_cluster="prod",key="unseal"} 3
sealwatch_kms_key_last_rotation_timestamp_seconds{vault_cluster="prod",key="unseal"} 1
sealwatch_kms_key_next_rotation_timestamp_seconds{vault_cluster="prod",key="unseal"} 2
sealwatch_kms_key_round_trip_success{vault_cluster="prod",key="unseal"} 1`,
    );
  });

  it("calls it no failure that the first response has not come yet", async () => {
    expect(
      await samplesOf(
        cluster,
        createKmsKeyCollector(async () => [fakeKeyWatch({})]),
      ),
    ).toBe(
      `sealwatch_kms_key_info{vault_cluster="prod",key="unseal",provider="aws"} 1
sealwatch_kms_key_read_success{vault_cluster="prod",key="unseal"} 0`,
    );
  });
});
