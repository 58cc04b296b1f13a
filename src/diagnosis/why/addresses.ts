import { WRAPPING_CALLER } from "../../audit-log/activity/credentials.ts";
import type { Flow } from "../../audit-log/activity/flows.ts";

/** True if nothing in the flow's requests says who sent them. */
export function isNameless({ caller }: Pick<Flow, "caller">): boolean {
  return caller === "" || caller === WRAPPING_CALLER;
}

/**
 * Maps each address to the one caller that last succeeded from it. A shared address, such as a proxy's, is left out.
 */
export function findSoleCallers(flows: readonly Flow[]): ReadonlyMap<string, string> {
  const callers = new Map<string, string>();
  for (const { lastAddress, caller } of flows)
    if (lastAddress && !isNameless({ caller }))
      callers.set(lastAddress, (callers.get(lastAddress) ?? caller) === caller ? caller : "");
  return new Map([...callers].filter(([, caller]) => caller !== ""));
}
