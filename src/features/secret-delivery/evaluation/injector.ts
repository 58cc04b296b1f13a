import type { InjectorReport, Webhook } from "../kubernetes/report.ts";
import type { Timestamp } from "../../../lib/clock.ts";
import { gapsOf, missingDeployment, nameOf, whyUnavailable, type ToolFindings, type Symptom } from "./fault.ts";

export function evaluateInjector(report: InjectorReport, at: Timestamp): ToolFindings {
  const { controller, deployment, webhook, unread } = report;
  const tool = "injector";
  const subject = nameOf(controller);
  const symptom = whyUnavailable(controller, deployment) ?? whyNotCalled(report, at);
  const gaps = [...gapsOf(tool, unread), ...(deployment === "missing" ? [missingDeployment(tool, controller)] : [])];
  const [hasDeployment, hasWebhook] = [typeof deployment === "object", typeof webhook === "object"];
  const canSee: ToolFindings["canSee"] = ({ cause, isFromHandshake }) => {
    if (cause === "scaled-to-zero" || cause === "unavailable") return hasDeployment;
    return hasWebhook && (isFromHandshake !== true || unread.length === 0);
  };
  const common = { tool, gaps, canSee, isBlind: !hasDeployment && !hasWebhook } as const;
  if (symptom === undefined)
    return {
      ...common,
      faults: [],
      coverage: gaps.length > 0 ? [] : [`${subject} is available, and its webhook trusts its certificate`],
    };
  const impact = typeof webhook === "object" && webhook.refusesPods ? "are refused" : "start without secrets";
  const says = webhook === undefined ? symptom.says : `${symptom.says}, so new pods ${impact}`;
  return {
    ...common,
    faults: [{ ...symptom, tool, problem: "injector-failing", subject, object: controller, says }],
    coverage: [],
  };
}

/** If both objects are missing, the configured name is more likely wrong. */
function whyNotCalled(
  { controller, deployment, webhook, webhookName }: InjectorReport,
  at: Timestamp,
): Symptom | undefined {
  if (webhook === undefined) return undefined;
  if (webhook === "missing")
    return typeof deployment === "object"
      ? { cause: "missing", says: `Webhook ${webhookName} does not exist` }
      : undefined;
  if (deployment === "missing") return { cause: "missing", says: `${nameOf(controller)} does not exist` };
  const flaw = whyUntrusted(webhook, at);
  return (
    flaw && { ...flaw, cause: deployment?.hasAutoTls ? "auto-tls" : "tls", says: `Webhook ${webhookName} ${flaw.says}` }
  );
}

const WRONG_CA: ReadonlySet<string> = new Set([
  "CERT_SIGNATURE_FAILURE",
  "SELF_SIGNED_CERT_IN_CHAIN",
  "UNABLE_TO_GET_ISSUER_CERT_LOCALLY",
  "UNABLE_TO_VERIFY_LEAF_SIGNATURE",
]);

function whyUntrusted({ caExpiresAt, verifyError }: Webhook, at: Timestamp): Omit<Symptom, "cause"> | undefined {
  if (caExpiresAt === undefined) return { says: "has no CA" };
  if (caExpiresAt < at) return { says: "has an expired CA", since: caExpiresAt };
  return verifyError === undefined
    ? undefined
    : {
        says: WRONG_CA.has(verifyError)
          ? "has the wrong CA"
          : `does not trust the injector's certificate (${verifyError})`,
        isFromHandshake: true,
      };
}
