/** A constant; a counter or gauge that grows, starting at `from`; or a Unix time that many seconds from now. */
export type Value = number | { readonly perSecond: number; readonly from?: number } | { readonly fromNow: number };

/** Series such as `sealwatch_node_up{vault_cluster="prod",vault_node="vault-0"}`, with their values. */
export type Series = Readonly<Record<string, Value>>;

/**
 * What an alert's series look like, from which `every-case.core.test.ts` makes its cases. Each file of `examples/` exports
 * `examples`, a list of these. The cluster is `prod` and the node `vault-0`; promtool's clock starts at 0.
 */
export type Example = {
  readonly alert: string;
  readonly well: Series;
  /** What is different while the alert must fire; `undefined` ends a series. */
  readonly ill: Readonly<Record<string, Value | undefined>>;
  /** The metrics of `well` whose absence alone fires the alert. */
  readonly firesWithout?: readonly string[];
  /** It fires when all series end. */
  readonly firesWithoutAny?: boolean;
  /** It compares with the past, so a Prometheus that starts in the middle of the incident does not see it. */
  readonly needsPast?: boolean;
};
