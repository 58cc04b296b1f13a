import type { Change } from "./change.ts";
import { NESTED, type FieldDigests } from "./digest.ts";

/** Replaces the digest of a field that another process saw in clear text, which cannot be compared here. */
export const UNKNOWN = "?";

type Comparison = Pick<Change, "fields" | "isCompared" | "omitted" | "nested">;

/** A write is known to have changed nothing only if it repeats every field of the previous write. */
export function compareFields(before: FieldDigests | undefined, sent: FieldDigests): Comparison {
  const names = outerNames(sent);
  if (before === undefined || before.size === 0 || sent.size === 0)
    return { fields: names, isCompared: false, ...withNested({ changed: innerNames(sent) }) };
  const differing = names.filter((name) => before.get(name) !== sent.get(name));
  const nested = compareNested(before, sent, differing);
  const fields = differing.filter(
    (name) =>
      before.get(name) !== UNKNOWN ||
      Object.values(nested)
        .flat()
        .some((each) => outerOf(each) === name),
  );
  const omitted = outerNames(before).filter((name) => !sent.has(name));
  const isCompared = fields.length > 0 || differing.length + omitted.length === 0;
  return {
    fields: isCompared ? fields : names,
    isCompared,
    ...(omitted.length > 0 && { omitted }),
    ...withNested(isCompared ? nested : { changed: innerNames(sent) }),
  };
}

type Nested = NonNullable<Change["nested"]>;

/** Version 1.2.0 stored no inner fields, so a stored object without inner fields may have had some. */
function compareNested(before: FieldDigests, sent: FieldDigests, differing: readonly string[]): Nested {
  const [old, now] = [innerNames(before), innerNames(sent)];
  const isKnown = (name: string): boolean => {
    const outer = outerOf(name);
    return differing.includes(outer) && (!before.has(outer) || old.some((each) => outerOf(each) === outer));
  };
  return {
    added: now.filter((name) => isKnown(name) && !before.has(name)),
    removed: old.filter((name) => isKnown(name) && !sent.has(name)),
    changed: old.filter((name) => sent.has(name) && ![sent.get(name), UNKNOWN].includes(before.get(name))),
  };
}

function withNested({ added = [], removed = [], changed = [] }: Partial<Nested>): Pick<Change, "nested"> {
  const shown = (names: readonly string[]): string[] => names.map((name) => name.replace(NESTED, "."));
  return added.length + removed.length + changed.length === 0
    ? {}
    : { nested: { added: shown(added), removed: shown(removed), changed: shown(changed) } };
}

function outerNames(fields: FieldDigests): string[] {
  return [...fields.keys()].filter((name) => !name.includes(NESTED));
}

function innerNames(fields: FieldDigests): string[] {
  return [...fields.keys()].filter((name) => name.includes(NESTED));
}

function outerOf(name: string): string {
  return name.slice(0, name.indexOf(NESTED));
}
