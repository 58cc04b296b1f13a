import { Option, type Command } from "commander";
import type { ShipperName } from "./init/log-shippers.ts";
import type { InitFlags } from "./init/questions.ts";
import { backupIntervalOption, backupsOption, collect, type Cli } from "./options.ts";

const SHIPPERS: readonly ShipperName[] = ["opentelemetry", "fluent-bit", "vector", "syslog-ng"];

function shipperOption(): Option {
  return new Option(
    "--log-shipper <name>",
    "Also write the configuration with which this log shipper sends each node's logs to sealwatch",
  ).choices(SHIPPERS);
}

function exporterOnlyOption(): Option {
  return new Option(
    "--exporter-only",
    "Set up only the metrics and the alerts, with one policy that only reads. It needs no approver",
  );
}

export function addInitCommand(program: Command, cli: Cli): void {
  program
    .command("init")
    .addOption(exporterOnlyOption())
    .addOption(backupsOption())
    .addOption(backupIntervalOption())
    .option(
      "--approver <name>",
      "Let this person approve changes. With Slack, write NAME=MEMBER_ID. Repeat this option for each person. The first person becomes the admin",
      collect,
    )
    .option("--break-glass", "Let the admin pass any gate alone, with a recorded reason. Default: off")
    .option("--watch-only", "Give sealwatch read access only. Runbooks then show each command for a person to run")
    .option("--name <name>", "Use this name for the cluster in alerts and approvals. Default: Vault's cluster_name")
    .option(
      "--node <name=url>",
      "Name a node and its own API address. Repeat this option for each node. Default: the nodes that the cluster reports",
      collect,
    )
    .option(
      "--client-address <url>",
      "Watch this address as the one that clients use, or write none. Default: VAULT_ADDR, unless it is a node's own address or a tunnel",
    )
    .option("--prometheus <url>", "Use the Prometheus at this URL")
    .option("--alertmanager <url>", "Use the Alertmanager at this URL")
    .option(
      "--prometheus-config <file>",
      "Write a copy of this prometheus.yml that includes sealwatch's scrape job and rules",
    )
    .option(
      "--alertmanager-config <file>",
      "Write a copy of this alertmanager.yml that includes sealwatch's routes, receiver and inhibition rules",
    )
    .option(
      "--slack-channel <id>",
      "Post alerts and runs in the Slack channel with this id, such as C0123ABCD. init then also writes the Slack app's manifest",
    )
    .option(
      "--no-direct-messages",
      "Send no direct messages in Slack. sealwatch then only mentions people in the channel",
    )
    .addOption(shipperOption())
    .option(
      "--listen <host:port>",
      "Let sealwatch listen on this address. Default: 127.0.0.1:9410, or 0.0.0.0:9410 if Prometheus or Alertmanager is on another host",
    )
    .option(
      "--external-url <url>",
      "Set the address at which people reach sealwatch. It needs https, except with --exporter-only. Default: a loopback address",
    )
    .option(
      "--helm <namespace>",
      "Write Helm values for a release in this Kubernetes namespace, instead of a configuration file",
    )
    .option("--image <repository>", "Pull sealwatch's image from this repository. It needs --helm")
    .option("--pod-namespace <namespace>", "Look for Vault's pods in this Kubernetes namespace. It needs --helm")
    .option("--out <directory>", "Write the files into this directory", ".")
    .action(async (flags: InitFlags) => cli.done(await (await import("./subcommands/init.ts")).init(cli, flags)));
}
