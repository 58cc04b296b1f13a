import { Option, type Command } from "commander";
import type { ConfigSettings } from "../app/load-settings.ts";
import { configOption, jsonOption, type Cli, type WithConfig } from "./options.ts";
import { addRunbooks, withSettings } from "./settings.ts";

type DoctorFlags = WithConfig & {
  readonly hardening: boolean;
  readonly testAlert: boolean;
  readonly tokenFile?: string;
};

export function addDoctorCommand(program: Command, cli: Cli): void {
  const { io, env, done } = cli;
  program
    .command("doctor [cluster]")
    .addOption(
      new Option("--test-alert", "Also send a test alert through Alertmanager to sealwatch. The alert pages no one")
        .conflicts(["hardening", "tokenFile"])
        .default(false),
    )
    .option(
      "--hardening",
      "Check the cluster against the hardening checklist instead. The exit code is 1 if an item fails, or if the tokens or policies cannot be read",
      false,
    )
    .addOption(
      new Option(
        "--token-file <file>",
        "Run the hardening checks with the Vault token in this file. `sealwatch policy hardening` prints the policy that the token needs",
      ).implies({
        hardening: true,
      }),
    )
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async (cluster: string | undefined, { config, json, hardening, tokenFile, testAlert }: DoctorFlags) => {
      const examine = async (settings: ConfigSettings): Promise<number> => {
        if (hardening) {
          const { doctorHardening } = await import("./subcommands/doctor-hardening.ts");
          return await doctorHardening(cli, settings, { cluster, tokenFile, json });
        }
        const { doctor } = await import("./subcommands/doctor.ts");
        return await doctor(io, await addRunbooks(io, settings), {
          cluster,
          env,
          json,
          testAlertUntil: testAlert ? cli.signal : undefined,
        });
      };
      done(await withSettings(cli, config, examine));
    });
}
