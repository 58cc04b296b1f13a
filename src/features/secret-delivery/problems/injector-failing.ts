import { fromDelivery } from "../evaluation/verdict.ts";
import { defineProblem } from "../../../diagnosis/evaluation/problem.ts";

export const injectorFailing = defineProblem({
  ...fromDelivery("injector-failing"),
  severity: "warning",
  traits: { doctorRule: "secret-delivery", hasDoctorCheck: true },
  says: "The Agent Injector of {cluster} does not work: new pods get no secrets.",
  helps: "Fix its Deployment or its webhook's CA. Do not restart application pods until then.",
  runbook: "clients-failing",
  alert: "VaultInjectorFailing",
  settlesMs: 3 * 60_000,
});
