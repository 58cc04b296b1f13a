import type { V1Deployment } from "@kubernetes/client-node";
import type { Timestamp } from "../../../lib/clock.ts";
import { deploymentGrant, webhookGrant, type ControllerSettings, type DeliverySettings } from "../grants.ts";
import { toFailure, type Failure } from "../../../lib/failure.ts";
import type { KubernetesLogin } from "../../../kubernetes/client.ts";
import { timeoutSignal } from "../../../lib/running-time.ts";
import { createRequests } from "../../../kubernetes/request.ts";
import { readExternalSecrets } from "./external-secrets.ts";
import type { ReadContext } from "./list.ts";
import type { DeliveryReport, Deployment, InjectorReport, SyncReport } from "./report.ts";
import { readSecretsOperator } from "./secrets-operator.ts";
import { readWebhook } from "./webhook.ts";

const READ_MS = 45_000;

const READERS = { externalSecrets: readExternalSecrets, secretsOperator: readSecretsOperator };

/** Never throws: what cannot be read is part of the report. */
export async function readDelivery(
  settings: DeliverySettings,
  login: KubernetesLogin,
  at: Timestamp,
): Promise<DeliveryReport> {
  const shared = {
    requests: createRequests(login, "secretDelivery.kubeconfigFile"),
    signal: timeoutSignal(READ_MS),
    at,
  };
  const readInjector = async ({ injector }: DeliverySettings): Promise<InjectorReport | undefined> => {
    if (injector === undefined) return undefined;
    const isInCluster = login.kubeconfigFile === undefined;
    const [common, webhook] = await readTool(
      shared,
      injector,
      async (context) => await readWebhook(context, injector, isInCluster),
    );
    return { ...common, webhook, webhookName: webhookGrant(injector).name };
  };
  const readSync = async (tool: SyncReport["tool"]): Promise<readonly SyncReport[]> => {
    const controller = settings[tool];
    if (controller === undefined) return [];
    const [common, objects] = await readTool(
      shared,
      controller,
      async (context) => await READERS[tool](context, controller.namespace),
    );
    return [{ ...common, tool, objects }];
  };
  const [injector, ...syncs] = await Promise.all([
    readInjector(settings),
    readSync("externalSecrets"),
    readSync("secretsOperator"),
  ]);
  return { at, injector, syncs: syncs.flat() };
}

/** Reads a tool's Deployment in parallel with its objects. */
async function readTool<T>(
  shared: Omit<ReadContext, "attempt">,
  settings: ControllerSettings,
  readObjects: (context: ReadContext) => Promise<T>,
): Promise<readonly [Omit<SyncReport, "tool" | "objects">, T | undefined]> {
  const { namespace, deployment: name } = settings;
  const unread: Failure[] = [];
  const attempt: ReadContext["attempt"] = async (read) =>
    await read.catch((error: unknown) => void unread.push(toFailure(error)));
  const reading = shared.requests.readUnless(
    [404],
    {
      task: `read the Deployment ${name}`,
      grant: deploymentGrant(settings),
      send: async (client, configuration) =>
        await new client.AppsV1Api(configuration).readNamespacedDeployment({ namespace, name }),
    },
    shared,
  );
  const [deployment, objects] = await Promise.all([
    attempt(reading.then(toDeployment)),
    attempt(readObjects({ ...shared, attempt })),
  ]);
  return [{ controller: { kind: "Deployment", namespace, name }, deployment, unread }, objects];
}

function toDeployment(found: V1Deployment | undefined): Deployment | "missing" {
  if (found?.spec === undefined) return "missing";
  const { spec, status = {} } = found;
  const unavailable = status.conditions?.find((each) => each.type === "Available" && each.status === "False");
  const variables = (spec.template.spec?.containers ?? []).flatMap(({ env = [] }) => env);
  return {
    replicas: spec.replicas ?? 1,
    available: status.availableReplicas ?? 0,
    unavailableSince: unavailable?.lastTransitionTime?.getTime(),
    hasAutoTls: variables.some(({ name }) => name === "AGENT_INJECT_TLS_AUTO"),
  };
}
