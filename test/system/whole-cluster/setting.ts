/* What run.ts has chosen for this run, and the names that follow from it. */
export const [, , product = "", seal = "", serversChart = "", oldVersion = "", newVersion = "", workDirectory = ""] =
  process.argv;

export const binary = product === "vault" ? "vault" : "bao";

/** Transit comes with TLS and `OnDelete`; Shamir with plain HTTP and `RollingUpdate`. */
export const isTransit = seal === "transit";
export const scheme = isTransit ? "https" : "http";

/* Neither is named after the product, so no default can be right by chance. */
export const NAMESPACE = "secrets";
export const RELEASE = "main";

export const statefulSet = `${RELEASE}-${product}`;
export const pods = [`${statefulSet}-0`, `${statefulSet}-1`, `${statefulSet}-2`] as const;
export const imageOf = (version: string): string => `sealwatch.test/server:${version}`;
