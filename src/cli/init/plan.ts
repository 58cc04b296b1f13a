import { backupEntryAt, type BackupEntry } from "../../config/backup-location.ts";
import type { Environment } from "../../config/environment.ts";
import { ownName } from "../../config/own-name.ts";
import { hostname } from "node:os";
import { terminalUser } from "../../app/system.ts";
import { readBindAddress } from "../../lib/address.ts";
import { refusal } from "../../lib/failure.ts";
import { trimTrailingSlashes } from "../../lib/slashes.ts";
import { isProtectedAddress } from "../../people/access/sources.ts";
import { planAuditDevice, type NewAuditDevice } from "./audit-device.ts";
import type { ShipperName } from "./log-shippers.ts";
import { EVERY_ADDRESS, splitPair, type Answers } from "./questions.ts";
import type { DiscoveredCluster, NodeEntry } from "./read-cluster.ts";

/** Every decision of `init`, from which its files are written. */
export type Plan = {
  readonly found: DiscoveredCluster;
  readonly name: string;
  readonly nodes: readonly NodeEntry[];
  /** With Helm, pods are discovered instead of listed. */
  readonly pods: (NonNullable<DiscoveredCluster["pods"]> & { readonly namespace: string }) | undefined;
  /** The address that clients use, unless it is a node's own. */
  readonly clientAddress?: string | undefined;
  readonly backup: BackupEntry | undefined;
  readonly isExporterOnly: boolean;
  readonly people: readonly PlannedPerson[];
  readonly listen: string;
  /** `host:port` at which Prometheus and Alertmanager reach sealwatch. */
  readonly target: string;
  readonly externalUrl: string;
  readonly prometheus: string | undefined;
  readonly alertmanager: string | undefined;
  /**
   * False for the exporter alone, and if there is Slack but no Alertmanager. The bot then posts problems itself, which a
   * webhook would turn off.
   */
  readonly hasWebhook: boolean;
  readonly slackChannel: string | undefined;
  readonly hasDirectMessages: boolean;
  readonly isWatchOnly: boolean;
  readonly hasBreakGlass: boolean;
  readonly logShipper: ShipperName | undefined;
  /** Set if the cluster has no audit device that sealwatch can follow. */
  readonly newAuditDevice: NewAuditDevice | undefined;
  readonly helm: { readonly namespace: string; readonly image: string } | undefined;
};

type PlannedPerson = {
  readonly name: string;
  readonly slack: string | undefined;
  /**
   * The person's operating system user. It is set only for the user who runs `init`, because no other user can open the
   * store.
   */
  readonly cli: string | undefined;
  /** The name of the person's token file. It is also valid as a key of a Kubernetes Secret. */
  readonly tokenFile: string;
};

const PORT = 9410;

export function makePlan(
  found: DiscoveredCluster,
  answers: Answers,
  hasAlertmanagerConfig: boolean,
  env: Environment = {},
): Plan {
  const isExporterOnly = answers.exporterOnly === true;
  const { prometheus, alertmanager, slackChannel, helm, image = "", node } = answers;
  return {
    found,
    name: answers.name ?? ownName(found.clusterName) ?? "",
    nodes: node?.map(splitPair).map(([name, address]) => ({ name, address })) ?? found.nodes,
    pods: podsToDiscover(found, answers),
    backup: backupOf(answers, env),
    isExporterOnly,
    people: peopleOf(answers),
    ...addressesOf(answers),
    prometheus,
    alertmanager,
    hasWebhook:
      !isExporterOnly && (slackChannel === undefined || (alertmanager ?? helm) !== undefined || hasAlertmanagerConfig),
    slackChannel,
    hasDirectMessages: answers.directMessages !== false,
    isWatchOnly: answers.watchOnly === true,
    hasBreakGlass: answers.breakGlass === true,
    logShipper: answers.logShipper,
    newAuditDevice: isExporterOnly ? undefined : planAuditDevice(found, answers),
    helm: helm === undefined ? undefined : { namespace: helm, image },
  };
}

function backupOf({ backups, backupInterval: interval }: Answers, env: Environment): Plan["backup"] {
  const entry = backups === undefined ? undefined : backupEntryAt(backups, env);
  if (typeof entry === "string") throw refusal(`cannot use --backups: ${entry}`);
  return entry && { ...entry, interval: interval ?? "24h" };
}

function podsToDiscover({ pods }: DiscoveredCluster, { helm, node, podNamespace }: Answers): Plan["pods"] {
  if (pods === undefined || helm === undefined || node !== undefined) return undefined;
  return { ...pods, namespace: podNamespace ?? pods.namespace ?? "" };
}

function peopleOf({ approver = [], helm }: Answers): readonly PlannedPerson[] {
  const pairs = approver.map(splitPair);
  const stems = pairs.map(([name]) =>
    name
      .toLowerCase()
      .replaceAll(/[^a-z0-9]+/gu, "-")
      .replaceAll(/^-|-$/gu, ""),
  );
  return pairs.map(([name, slack], index) => {
    const stem = stems[index]?.slice(0, 60) ?? "";
    const isUnique = stem !== "" && stems.filter((other) => other.slice(0, 60) === stem).length === 1;
    return {
      name,
      slack: slack === "" ? undefined : slack,
      cli: helm === undefined && name === terminalUser() ? name : undefined,
      tokenFile: `${isUnique ? stem : `person_${index + 1}`}.token`,
    };
  });
}

function addressesOf(answers: Answers): Pick<Plan, "listen" | "target" | "externalUrl"> {
  const callers = [answers.prometheus, answers.alertmanager].flatMap((url) => url ?? []);
  const areLocal = callers.every((url) => isProtectedAddress(`http://${new URL(url).host}`));
  const { listen = `${areLocal ? "127.0.0.1" : "0.0.0.0"}:${PORT}` } = answers;
  const { host = "", port = PORT } = readBindAddress(listen) ?? {};
  const own = EVERY_ADDRESS.has(host) ? `127.0.0.1:${port}` : listen;
  const target = EVERY_ADDRESS.has(host) ? `${hostname()}:${port}` : listen;
  // Signing in needs https or loopback. The exporter alone has no sign-in, so its links can name the host.
  const reached = answers.exporterOnly === true ? target : own;
  return { listen, target, externalUrl: trimTrailingSlashes(answers.externalUrl ?? `http://${reached}`) };
}
