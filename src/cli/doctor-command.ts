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
    .description(
      "check nodes, tokens and every configured service, and show what to change; exit code 1 if there is a problem",
    )
    .addOption(
      new Option("--test-alert", "also send an alert through Alertmanager to sealwatch; it pages no one")
        .conflicts(["hardening", "tokenFile"])
        .default(false),
    )
    .option("--hardening", "go through the hardening checklist instead; exit code 1 if a point is bad", false)
    .addOption(
      new Option("--token-file <file>", "check the hardening with this token (`sealwatch policy hardening`)").implies({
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
