import { defineFact } from "../fact.ts";

/** GaugeNames is what the leader writes into the names of its gauges. */
export type GaugeNames = {
  readonly leader: string;
  /** Undefined when they have their usual names. */
  readonly host: string | undefined;
};

const GAUGE = "expire_num_leases";
/** Counters never have a host's name. What stands there belongs to a longer `metrics_prefix`. */
const COUNTER = "raft_apply";

/** Whether the leader's gauges have the host's name in theirs, as beside a second target of its telemetry. */
export const gaugeNames = defineFact<GaugeNames>({
  policy: [{ path: "sys/metrics", capabilities: ["read"] }],
  native: [GAUGE, COUNTER],
  read: async ({ active, native }) => {
    const [{ name: leader }, samples] = await Promise.all([active(), native()]);
    const [gauge, counter] = [GAUGE, COUNTER].map((wanted) => samples.find(({ name }) => name === wanted)?.host);
    return { leader, host: gauge === counter ? undefined : gauge };
  },
});
