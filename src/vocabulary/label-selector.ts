export type LabelSelector = {
  readonly matchLabels?: Readonly<Record<string, string>>;
  readonly matchExpressions?: readonly {
    readonly key: string;
    readonly operator: string;
    readonly values?: readonly string[];
  }[];
};

/** Whether a label selector of Kubernetes selects an object. An empty one selects every object. */
export function selects(
  { matchLabels = {}, matchExpressions = [] }: LabelSelector,
  labels: Readonly<Record<string, string>>,
): boolean {
  const held = new Map(Object.entries(labels));
  return (
    Object.entries(matchLabels).every(([key, value]) => held.get(key) === value) &&
    matchExpressions.every(({ key, operator, values }) => {
      const value = held.get(key);
      const isMet = value !== undefined && (operator.endsWith("In") ? values?.includes(value) === true : true);
      return isMet === (operator === "In" || operator === "Exists");
    })
  );
}
