import type { ExamineReadAccess, ReadAccess, TokenOrigin } from "../../actions/services.ts";
import { accessorOf } from "../../sandbox/vault/token-access.ts";
import type { OwnTokenSetting } from "../change.ts";

/** sealwatch's token before it is replaced. It is not a secret, because it grants no real access. */
export const FIRST_OWN_TOKEN = "rehearsal-first";

const DAY_S = 86_400;

/** The result of `sealwatch.read-access`, as the test sets it. The run's other checks keep their own token. */
export function simulatedReadAccess(current: () => OwnTokenSetting): ExamineReadAccess {
  return async () => await Promise.resolve({ origin: originOf(current()), finding: findingOf(current()) });
}

function originOf({ from = "file" }: OwnTokenSetting): TokenOrigin {
  const none = { file: "", variable: "", mount: "", role: "" };
  if (from === "none") return { ...none, kind: "none" };
  if (from === "variable") return { ...none, kind: "token", variable: "SEALWATCH_TOKEN" };
  const file = "/etc/sealwatch/secret";
  if (from === "file") return { ...none, kind: "token", file };
  return { ...none, kind: from, file, mount: from, role: from === "approle" ? "" : "sealwatch" };
}

function findingOf({ from, state = "good", replaced, policy = "monitoring" }: OwnTokenSetting): ReadAccess["finding"] {
  if (from === "none") return { is: "unconfigured" };
  if (state === "unreadable") return { is: state, why: "cannot read the secret: it is not there" };
  if (state === "refused") return { is: state, why: "denied (403)" };
  const creationTtlSeconds = state === "short-lived" ? DAY_S : 32 * DAY_S;
  const ttlSeconds = state === "ending" ? DAY_S : creationTtlSeconds;
  return {
    is: "valid",
    accessor: accessorOf(replaced === true ? "rehearsal-second" : FIRST_OWN_TOKEN),
    policies: state === "root" ? ["root"] : ["default", policy],
    lacks: state === "too-small" ? ["sys/metrics"] : [],
    life: { expiresAtSeconds: ttlSeconds, ttlSeconds, creationTtlSeconds, renewable: true, orphan: true },
  };
}
