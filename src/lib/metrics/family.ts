/** The value of one series. The scrape adds the label `vault_cluster`. */
export type Sample = { readonly labels?: Readonly<Record<string, string>>; readonly value: number };

/** A collector's family, or one of the process' own, where the samples of a histogram have several names. */
export type ExposedFamily = {
  readonly name: string;
  readonly help: string;
  readonly type: "gauge" | "counter" | "histogram" | "summary";
  readonly samples: readonly (Sample & { readonly name?: string | undefined })[];
};

/** Declares a metric of sealwatch itself, which no collector reads from a cluster. */
export type OwnFamily = Pick<ExposedFamily, "help" | "type"> & {
  readonly name: `sealwatch_${string}`;
  readonly labels: readonly string[];
  /** Upper bounds of a histogram's buckets, in seconds. Few, because every one is a series for every pair of labels. */
  readonly buckets?: readonly number[];
};

type Header = { readonly name: string; readonly help: string; readonly type: string };
type Sampled<D extends Header> = Pick<D, keyof Header> & { readonly samples: readonly Sample[] };

export function withSamples<D extends Header>({ name, help, type }: D, samples: readonly Sample[]): Sampled<D> {
  return { name, help, type, samples };
}

/** One sample without labels, or none if the value is unknown. */
export function withValue<D extends Header>(declaration: D, value: number | undefined): Sampled<D> {
  return withSamples(declaration, value === undefined ? [] : [{ value }]);
}

export function inSeconds(milliseconds: number | undefined): number | undefined {
  return milliseconds === undefined ? undefined : milliseconds / 1000;
}
