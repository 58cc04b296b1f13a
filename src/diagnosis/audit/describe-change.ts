import { pathInMount, type Change } from "../../audit-log/activity/change.ts";
import { holdsSecrets } from "../../audit-log/activity/outcome.ts";
import { shortList } from "../../lib/short-list.ts";

/** By the operation, and the first segment within a mount of KV version 2. */
const KV_VERBS: ReadonlyMap<string, string> = new Map([
  ["delete data", "deleted the newest version of"],
  ["delete metadata", "deleted every version of"],
  ["write data", "wrote a new version of"],
  ["write delete", "deleted versions of"],
  ["write undelete", "undeleted versions of"],
  ["write destroy", "destroyed versions of"],
]);

/** One sentence without the time. Names are in backticks. */
export function describeChange(change: Change): string {
  const { caller, operation, namespace, path, mount, mountType } = change;
  const who = caller === "" ? "Someone" : `\`${caller}\``;
  const [first, ...rest] = pathInMount(change).split("/");
  const verb = holdsSecrets(mountType) && KV_VERBS.get(`${operation === "delete" ? "delete" : "write"} ${first}`);
  if (verb && rest.length > 0) return `${who} ${verb} \`${mount}${rest.join("/")}\`.`;
  const where = `\`${namespace}${path}\``;
  if (operation === "delete")
    return `${who} ${/^sys\/(?:mounts|auth|audit)\//u.test(path) ? "disabled" : "deleted"} ${where}.`;
  return `${who} ${describeWrite(change, where)}.`;
}

function describeWrite({ fields, isCompared, omitted = [] }: Change, where: string): string {
  if (fields.length === 0) return `wrote ${where}${isCompared ? " with the same values" : ""}`;
  const without = omitted.length > 0 ? `, and left out ${codeList(omitted, 2)}` : "";
  return `${isCompared ? "changed" : "wrote"} ${codeList(fields)} ${isCompared ? "of" : "to"} ${where}${without}`;
}

export function codeList(names: readonly string[], most = 3): string {
  return shortList(
    names.map((name) => `\`${name}\``),
    most,
  );
}
