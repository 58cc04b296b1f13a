import type { WhyEntry } from "../../diagnosis/why/answer.ts";
import { clean } from "../audit-log/render-result.ts";

type Shown = Pick<WhyEntry, "headline" | "facts" | "advice" | "stanza" | "commands"> & Partial<WhyEntry>;

export function renderEntry({ headline, error, detail, facts, advice, stanza, commands }: Shown): readonly string[] {
  return [
    `${headline}${error ? `: \`${error}\`` : "."}`,
    ...[...(detail ? [detail] : []), ...facts].map((sentence) => `  ${sentence}`),
    ...(advice === "" ? [] : [`  Next: ${advice}`]),
    ...(stanza === undefined ? [] : [`  This stanza would allow it: \`${stanza}\``]),
    ...commands.flatMap(({ purpose, command }) => [`  ${purpose}:`, `    $ ${command}`]),
  ].map(clean);
}
