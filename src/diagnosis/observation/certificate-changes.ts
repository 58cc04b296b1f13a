import type { Timestamp } from "../../lib/clock.ts";
import type { Observation } from "./observation.ts";

/** The certificate that a node's listener presents, and when it replaced an earlier one. */
export type SeenCertificate = {
  readonly issuer: string;
  readonly notBefore: Timestamp;
  readonly notAfter: Timestamp;
  /** Set if an earlier poll saw a different certificate. `issuer` is the issuer of that earlier certificate. */
  readonly replaced?: { readonly at: Timestamp; readonly issuer: string };
};

/** The last certificate seen on each node, by node name. */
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
