import type { Timestamp } from "../../lib/clock.ts";
import type { Observation } from "./observation.ts";

/** The certificate that a node's listener presents, and since when. */
export type SeenCertificate = {
  readonly issuer: string;
  readonly notBefore: Timestamp;
  readonly notAfter: Timestamp;
  /** Set if a poll has seen another one before it. */
  readonly replaced?: { readonly at: Timestamp; readonly issuer: string };
};

/** By node. */
export type SeenCertificates = Readonly<Record<string, SeenCertificate>>;

export function updateCertificates(
  { nodes, at }: Pick<Observation, "nodes" | "at">,
  before: SeenCertificates = {},
): SeenCertificates {
  return Object.fromEntries(
    nodes.flatMap(({ name, certificate }): readonly (readonly [string, SeenCertificate])[] => {
      const known = Object.hasOwn(before, name) ? before[name] : undefined;
      if (certificate === undefined) return known === undefined ? [] : [[name, known]];
      const { issuer, notBefore, notAfter } = certificate;
      if (known?.issuer === issuer && known.notBefore === notBefore && known.notAfter === notAfter)
        return [[name, known]];
      return [[name, { issuer, notBefore, notAfter, ...(known && { replaced: { at, issuer: known.issuer } }) }]];
    }),
  );
}
