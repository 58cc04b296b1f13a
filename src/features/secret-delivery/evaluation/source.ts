import type { DeliveryReport } from "../kubernetes/report.ts";
import type { DeliveryTool } from "./fault.ts";

export type DeliverySource = {
  readonly tools: readonly DeliveryTool[];
  /** The cluster's configured addresses. */
  readonly addresses: readonly string[];
  /** The namespace of the nodes' pods, if they are pods. */
  readonly namespace?: string | undefined;
  /** The last report; undefined until there is one. Starts the next read if that is due. */
  readonly latest: () => Promise<DeliveryReport | undefined>;
};
