import { systemClock } from "../../../app/system.ts";
import type { Config } from "../../../config/schema.ts";
import type { Env } from "../../settings.ts";
import type { Verdict } from "../../verdict.ts";
import { checkTokenExpiry, checkOidcIssuer, checkOnCall, checkSlack } from "./people.ts";

/** `rule` appears in the report and in the JSON output: never rename one. */
export type ChainVerdict = Verdict & { readonly rule: string };

export type ChainOptions = {
  readonly env: Env;
  /** The clusters that are examined. */
  readonly clusters: readonly string[];
  /** Set if a test alert is wanted. `report` says what doctor is waiting for. */
  readonly testAlert?: { readonly report: (line: string) => void; readonly signal: AbortSignal } | undefined;
};

/** Checks the services between a fault and a person, as far as they are configured. Never throws. */
export async function checkAlertChain(config: Config, options: ChainOptions): Promise<readonly ChainVerdict[]> {
  const { env, testAlert } = options;
  const [prometheus, alertmanager, slack, issuer, onCall] = await Promise.all([
    config.prometheus && import("./prometheus.ts").then(async (part) => await part.checkPrometheus(config, options)),
    config.alertmanager &&
      import("./alertmanager.ts").then(async (part) => await part.checkAlertmanager(config, options)),
    checkSlack(config, env),
    checkOidcIssuer(config, env),
    checkOnCall(config, env),
  ]);
  const verdicts = [
    ...under("prometheus", prometheus),
    ...under("silences", alertmanager?.members),
    ...under("alertmanager", alertmanager?.routes),
    ...under("slack", slack),
    ...under("oidc", issuer),
    ...under("on-call", onCall),
    ...under("sign-in", checkTokenExpiry(config, systemClock.now())),
  ];
  if (testAlert === undefined) return verdicts;
  const isBroken = (rule: string): boolean => verdicts.some((each) => each.rule === rule && each.level === "problem");
  if (isBroken("silences") || isBroken("alertmanager")) {
    testAlert.report("the test alert was not sent: fix Alertmanager first");
    return verdicts;
  }
  const { sendTestAlert } = await import("./test-alert.ts");
  const hasCard = config.slack !== undefined && !isBroken("slack");
  const sent = await sendTestAlert(config, alertmanager?.target, { ...options, ...testAlert, hasCard });
  return [...verdicts, { ...sent, rule: "test-alert" }];
}

function under(rule: string, verdicts: readonly Verdict[] = []): readonly ChainVerdict[] {
  return verdicts.map((verdict) => ({ ...verdict, rule }));
}
