import { z } from "zod";
import type { Endpoint } from "../endpoint.ts";

/** HaNode is an unsealed node as it introduced itself to the active one. */
export type HaNode = {
  /** Of its API; on Kubernetes usually that of the pod. */
  readonly apiAddress: string;
  /** `https://vault-0:8201`: where it wants to be reached by the other nodes. */
  readonly clusterAddress: string;
};

/** `GET sys/ha-status` (token, `read`): the active node and the standbys from which it heard lately. */
export const sysHaStatus: Endpoint<readonly HaNode[]> = {
  path: "sys/ha-status",
  token: "read",
  answer: z
    .object({ data: z.object({ nodes: z.array(z.object({ api_address: z.string(), cluster_address: z.string() })) }) })
    .transform(({ data }) =>
      data.nodes.map(({ api_address: apiAddress, cluster_address: clusterAddress }) => ({
        apiAddress,
        clusterAddress,
      })),
    ),
};
