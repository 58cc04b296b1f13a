import type { Timestamp } from "../../lib/clock.ts";
import { entriesOf, parseHcl, textsOf, type Entry } from "./parse-hcl.ts";

/** One `path` block of an ACL policy. */
export type Stanza = {
  /** Without a leading slash, which means nothing to the server. It may have templates. */
  readonly path: string;
  readonly capabilities: readonly string[];
  /** The names of parameters in lower case. A name without values stands for any value. */
  readonly allowedParameters: ReadonlyMap<string, readonly string[]>;
  readonly deniedParameters: ReadonlyMap<string, readonly string[]>;
  readonly requiredParameters: readonly string[];
  /** The keys of all settings that limit a request further, such as `max_wrapping_ttl`. */
  readonly limits: readonly string[];
  /** OpenBao ignores the stanza from then on. */
  readonly expiresAt: Timestamp;
};

export type ParsedPolicy = { readonly stanzas: readonly Stanza[]; readonly isJson: boolean };

/** What the older `policy = "…"` stands for. */
const OLD_STYLE = new Map([
  ["deny", ["deny"]],
  ["read", ["read", "list"]],
  ["write", ["create", "read", "update", "delete", "list"]],
  ["sudo", ["create", "read", "update", "delete", "list", "sudo"]],
]);

const NO_LIMITS: ReadonlySet<string> = new Set(["capabilities", "policy", "comment"]);

/** A large policy has thousands of stanzas, so those without parameters share one map. */
const NO_PARAMETERS: Stanza["allowedParameters"] = new Map();

export const EMPTY_STANZA: Stanza = toStanza(["", { entries: [] }]);

/** Reads an ACL policy in HCL or JSON; undefined if it is neither. */
export function parsePolicy(source: string): ParsedPolicy | undefined {
  const blocks = parseHcl(source)
    ?.filter(([key]) => key === "path")
    .flatMap(([, paths]) => entriesOf(paths));
  const stanzas = blocks?.map(toStanza);
  if (stanzas?.some(({ capabilities }) => capabilities.some((each) => !/^[a-z]+$/u.test(each)))) return undefined;
  return stanzas && { stanzas, isJson: source.trimStart().startsWith("{") };
}

function toStanza([path, block]: Entry): Stanza {
  const settings = entriesOf(block);
  const valuesOf = (wanted: string) => settings.filter(([key]) => key === wanted).map(([, value]) => value);
  const texts = (key: string): readonly string[] => valuesOf(key).flatMap(textsOf);
  const parameters = (key: string): Stanza["allowedParameters"] =>
    valuesOf(key).length === 0
      ? NO_PARAMETERS
      : new Map(
          valuesOf(key)
            .flatMap(entriesOf)
            .map(([name, values]) => [name.toLowerCase(), textsOf(values)]),
        );
  return {
    path: path.replace(/^\//u, ""),
    capabilities: [...texts("capabilities"), ...texts("policy").flatMap((level) => OLD_STYLE.get(level) ?? [])],
    allowedParameters: parameters("allowed_parameters"),
    deniedParameters: parameters("denied_parameters"),
    requiredParameters: texts("required_parameters").map((name) => name.toLowerCase()),
    limits: [...new Set(settings.map(([key]) => key))].filter((key) => !NO_LIMITS.has(key)),
    expiresAt: parseExpiration(texts("expiration")[0]),
  };
}

/** RFC 3339, or Unix seconds. */
function parseExpiration(text = ""): Timestamp {
  return (/^\d+$/u.test(text) ? Number(text) * 1000 : Date.parse(text)) || Infinity;
}

/** Stanzas for the same path add up, but a `deny` among them overrides all other capabilities. */
export function mergeCapabilities(alike: readonly Pick<Stanza, "capabilities">[]): readonly string[] {
  const all = new Set(alike.flatMap(({ capabilities }) => capabilities));
  return all.has("deny") ? ["deny"] : [...all];
}
