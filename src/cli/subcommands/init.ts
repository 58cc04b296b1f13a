import { checkAccess } from "../../config/check-access.ts";
import { checkNames } from "../../config/check-config.ts";
import { allFindings, loadImplicitConfig } from "../../config/load.ts";
import { Config } from "../../config/schema.ts";
import { FailureError, refusal } from "../../lib/failure.ts";
import { findClientAddress } from "../init/client-address.ts";
import { configurationOf } from "../init/configuration.ts";
import { SCRIPT_FILE } from "../init/file-names.ts";
import { filesOf, mainFile } from "../init/files.ts";
import { makePlan, type Plan } from "../init/plan.ts";
import { ask, findEmptyFlags, type InitFlags } from "../init/questions.ts";
import { readCluster } from "../init/read-cluster.ts";
import { foundLine, summary } from "../init/summary.ts";
import { refuseExisting, writeNewFiles } from "../init/write-files.ts";
import { EXIT } from "../io.ts";
import type { Cli } from "../options.ts";
import { addRunbooks } from "../settings.ts";

/** Reads the cluster, asks the user for the remaining settings, and writes either all the setup files or none. */
export async function init(cli: Cli, flags: InitFlags): Promise<number> {
  try {
    return await setUp(cli, flags);
  } catch (error) {
    if (!(error instanceof FailureError)) throw error;
    cli.io.err(`sealwatch init: ${error.message}`);
    return error.reason === "refused" ? EXIT.badInput : EXIT.failed;
  }
}

async function setUp(cli: Cli, given: InitFlags): Promise<number> {
  const { io, signal } = cli;
  const { SEALWATCH_BACKUPS: backups, SEALWATCH_BACKUP_INTERVAL: backupInterval, ...env } = cli.env;
  const flags = { ...(backups && { backups }), ...(backupInterval && { backupInterval }), ...given };
  const [empty] = findEmptyFlags(flags);
  if (empty !== undefined) throw refusal(empty);
  refuseStrayFlags(flags);
  await refuseExisting(flags.out, [mainFile(flags), SCRIPT_FILE]);
  const loading = await loadImplicitConfig({ env });
  if (loading === undefined)
    throw refusal("no cluster is named; set VAULT_ADDR or BAO_ADDR, as for Vault's own command");
  for (const { message } of allFindings(loading).filter(({ rule }) => rule !== "relative-path"))
    io.err(`sealwatch init: ${message}`);
  if (!loading.ok || loading.config.clusters[0] === undefined) return EXIT.badInput;
  const found = await readCluster(loading.config.clusters[0], env);
  io.err(foundLine(found));
  const { answers, mistakes } = await ask(cli, flags, found);
  if (signal.aborted) throw refusal("stopped; nothing was written");
  for (const mistake of mistakes) io.err(`sealwatch init: ${mistake}`);
  if (mistakes.length > 0) return EXIT.badInput;
  const draft = makePlan(found, answers, flags.alertmanagerConfig !== undefined, env);
  const { clientAddress = await findClientAddress(draft) } = answers;
  const plan = { ...draft, clientAddress: clientAddress === "none" ? undefined : clientAddress };
  const files = await filesOf(plan, await addRunbooks(io, { file: mainFile(flags), config: checked(plan) }), flags);
  await writeNewFiles(flags.out, files);
  for (const line of summary(plan, files, flags)) io.out(line);
  return EXIT.fine;
}

function refuseStrayFlags(flags: InitFlags): void {
  refuseRunFlags(flags);
  const { helm, image, podNamespace, prometheusConfig, alertmanagerConfig, logShipper } = flags;
  if (helm !== undefined && logShipper !== undefined)
    throw refusal("the chart reads the logs of pods by itself; leave out --log-shipper");
  if (helm === undefined && (image ?? podNamespace) !== undefined)
    throw refusal("--image and --pod-namespace are for the Helm chart; add --helm NAMESPACE");
  if (helm !== undefined && (prometheusConfig ?? alertmanagerConfig) !== undefined)
    throw refusal(
      "the chart configures the Prometheus operator; leave out --prometheus-config and --alertmanager-config",
    );
}

function refuseRunFlags({ exporterOnly, approver, breakGlass, watchOnly, slackChannel, logShipper }: InitFlags): void {
  const flags = {
    "--approver": approver,
    "--break-glass": breakGlass,
    "--watch-only": watchOnly,
    "--slack-channel": slackChannel,
    "--log-shipper": logShipper,
  };
  const given = Object.entries(flags).flatMap(([flag, value]) => (value === undefined ? [] : flag));
  if (exporterOnly === true && given.length > 0)
    throw refusal(
      `--exporter-only sets up no people, runbooks or logs; leave it out, or leave out ${given.join(" and ")}`,
    );
}

/** Validates the whole configuration. This finds conflicts between answers, such as two nodes with the same address. */
function checked(plan: Plan): Config {
  const { data: config, error } = Config.safeParse(configurationOf(plan));
  const [wrong] = config === undefined ? error.issues : [...checkNames(config), ...checkAccess(config)];
  if (config !== undefined && wrong === undefined) return config;
  throw refusal(`the configuration would be invalid at ${wrong?.path.join(".")}: ${wrong?.message}`);
}
