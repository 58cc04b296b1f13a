import { Option, type Command } from "commander";
import type { ShipperName } from "./init/log-shippers.ts";
import type { InitFlags } from "./init/questions.ts";
import { collect, type Cli } from "./options.ts";

const SHIPPERS: readonly ShipperName[] = ["opentelemetry", "fluent-bit", "vector", "syslog-ng"];

export function addInitCommand(program: Command, cli: Cli): void {
  program
    .command("init")
    .description(
      "read the cluster at VAULT_ADDR or BAO_ADDR, and write a configuration, a script for Vault, files for Prometheus and Alertmanager, and a page for their review; changes nothing in Vault, and overwrites no file",
    )
    .option("--approver <name>", "a person who may approve; with Slack, NAME=MEMBER_ID; repeatable", collect)
    .option("--watch-only", "give sealwatch no right to change anything; runbooks then show people each command")
    .option("--name <name>", "the cluster's name in alerts and approvals; default: its cluster_name")
    .option(
      "--node <name=url>",
      "a node and its own address; default: those that the cluster lists; repeatable",
      collect,
    )
    .option("--prometheus <url>", "your Prometheus")
    .option("--alertmanager <url>", "your Alertmanager")
    .option("--prometheus-config <file>", "write a copy of this prometheus.yml with the additions")
    .option("--alertmanager-config <file>", "write a copy of this alertmanager.yml with the additions")
    .option("--slack-channel <id>", "the channel for cards, such as C0123ABCD; also writes the app's manifest")
    .option("--no-direct-messages", "with Slack: only mention people in the channel")
    .addOption(
      new Option("--log-shipper <name>", "also write each node's fragment for this shipper of its log").choices(
        SHIPPERS,
      ),
    )
    .option("--listen <host:port>", "default: 127.0.0.1:9410, or 0.0.0.0:9410 if one of those two is on another host")
    .option("--external-url <url>", "the https address at which people reach sealwatch; default: on loopback")
    .option("--helm <namespace>", "write values for the Helm chart instead, for a release in this namespace")
    .option("--image <repository>", "with --helm: where you have pushed sealwatch's image")
    .option("--pod-namespace <namespace>", "with --helm: the Kubernetes namespace of Vault's pods")
    .option("--out <directory>", "where to write the files", ".")
    .action(async (flags: InitFlags) => cli.done(await (await import("./subcommands/init.ts")).init(cli, flags)));
}
