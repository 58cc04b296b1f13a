import type { Feature, OpenFeature } from "../feature.ts";
import { replication as collector } from "./collector.ts";
import { failover, type Failover, type Promotion } from "./failover.ts";
import { replacedPrimary } from "./problems/replaced-primary.ts";
import { replicationBroken } from "./problems/replication-broken.ts";
import { replicationLagging } from "./problems/replication-lagging.ts";
import { createRecordedPromotions } from "./recorded-promotions.ts";
import { status, type ReplicationStatus } from "./status.ts";

declare module "../feature.ts" {
  interface FeatureFacts {
    readonly failover: Failover;
    readonly replication: ReplicationStatus;
  }
  interface FeatureSources {
    /** The promotions of other clusters. */
    readonly promotions?: (() => Promise<readonly Promotion[]>) | undefined;
  }
}

/** Watches the replication of Vault Enterprise. The checks that the main runbooks need are in the core. */
export const replication: Feature = {
  facts: { failover, replication: status },
  problems: [replacedPrimary, replicationBroken, replicationLagging],
  collectors: [collector],
  open,
};

function open(): OpenFeature {
  const read = createRecordedPromotions();
  return {
    sources: ({ storedName, view }) => ({
      promotions: async () => {
        const all = (await view(async ({ runs }) => await read(runs))) ?? [];
        return all.filter((each) => each.cluster !== storedName);
      },
    }),
  };
}
