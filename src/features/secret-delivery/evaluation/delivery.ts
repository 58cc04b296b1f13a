import type { Surge } from "../../../diagnosis/facts/fact.ts";
import type { Timestamp } from "../../../lib/clock.ts";
import type { DeliveryFault, DeliveryFindings } from "./fault.ts";
import type { DeliverySource } from "./source.ts";

/** `faults` lists each problem's newest fault first. While `unknown` is set, these are the last known faults. */
export type Delivery = DeliveryFindings & {
  readonly tools: DeliverySource["tools"];
  /** The tools for which nothing could be checked. */
  readonly blind: DeliverySource["tools"];
  /** Earlier faults that are neither seen nor known to be over. */
  readonly hidden: readonly DeliveryFault[];
  readonly readAt?: Timestamp;
  readonly unknown?: "vault-down" | "unread" | undefined;
  /**
   * The polls at which Vault itself failed its clients. They are remembered until the clients have had time to retry.
   */
  readonly outage?: Surge | undefined;
};
