import { isTypo } from "../../lib/nearest.ts";
import { matches } from "./match-rules.ts";

/**
 * The one segment that keeps a pattern from matching a path. The pattern lacks `wanted`, has an extra `written`, or has
 * `written` instead of `wanted`.
 */
export type SegmentDifference = {
  readonly written?: string | undefined;
  readonly wanted?: string | undefined;
  /** Higher is nearer. */
  readonly nearness: number;
};

export const MAX_SEGMENTS = 20;

/** Longer texts are not compared, because the cost grows faster than their length. */
const MAX_LENGTH = { pattern: 2048, segment: 64 } as const;

/** Undefined if the pattern and the path differ in more than one segment, or agree in none. */
export function findSegmentDifference(pattern: string, path: string): SegmentDifference | undefined {
  if (pattern.length > MAX_LENGTH.pattern) return undefined;
  const [own, given] = [pattern.split("/"), path.split("/")];
  if (own.length > MAX_SEGMENTS || own.length > given.length + 1) return undefined;
  const edits = Array.from({ length: own.length + 1 }, (_, index) => {
    const [written, wanted] = [own[index], given[index]];
    return [
      ...(wanted === undefined ? [] : [{ wanted, edited: own.toSpliced(index, 0, wanted) }]),
      // The segment before a final `*` is not dropped, because the pattern would then match too much to mean anything.
      ...(written === undefined || (wanted !== undefined && own[index + 1] === "*")
        ? []
        : [{ written, edited: own.toSpliced(index, 1) }]),
      ...(wanted === undefined || written === undefined ? [] : [{ written, wanted, edited: own.with(index, wanted) }]),
    ];
  });
  return edits
    .flat()
    .filter(({ edited }) => matches(edited.join("/"), path))
    .map(({ edited, ...edit }) => {
      const agreeing = edited.filter((segment, index) => segment === given[index]).length - Number("wanted" in edit);
      return { ...edit, nearness: agreeing + (isSlip(edit) ? 0.5 : 0) };
    })
    .filter(({ nearness }) => nearness >= 1)
    .toSorted((left, right) => right.nearness - left.nearness)[0];
}

/** A segment that was forgotten, added or mistyped, as opposed to another name. */
export function isSlip({ written, wanted }: Omit<SegmentDifference, "nearness">): boolean {
  if (written === undefined || wanted === undefined || /[*{]/u.test(written)) return true;
  const [left, right] = [written.toLowerCase(), wanted.toLowerCase()];
  return left === right || (left.length <= MAX_LENGTH.segment && isTypo(left, right));
}
