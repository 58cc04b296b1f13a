import { HOST_OPERATIONS } from "../../../vocabulary/host-calls.ts";
import { ok, warning } from "../../verdict.ts";
import type { Rule } from "../rule.ts";

/** Says which work on the hosts sealwatch offers to do. It makes none of the calls. */
export const hostCalls: Rule = {
  name: "host-calls",
  evaluate: ({ config: { name, calls, readOnly } }) => {
    if (calls === undefined) return [];
    if (readOnly === true)
      return [warning("`calls` is not used, because the cluster is read-only", "remove `readOnly` or `calls`")];
    const named = HOST_OPERATIONS.flatMap((each) => (calls[each] === undefined ? [] : `${each} with ${calls[each]}`));
    const missing = (["stop", "start", "install"] as const).filter((each) => calls[each] === undefined);
    const trial = `\`sealwatch run upgrade ${name} version=VERSION --dry-run\` tries \`verify\` on the hosts`;
    return [
      ...(named.length === 0
        ? []
        : [ok(`runbooks offer to ${named.join(", ")}; none was tried${calls.verify ? `, but ${trial}` : ""}`)]),
      ...(missing.length === 0
        ? []
        : [
            warning(
              `no call is named for ${missing.join(" or ")}, so people do every task that needs it`,
              "name it under the cluster's `calls`",
            ),
          ]),
    ];
  },
};
