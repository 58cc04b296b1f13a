import { Option, type Command } from "commander";
import type { ConfigSettings } from "../app/load-settings.ts";
import { configOption, jsonOption, type Cli, type WithConfig } from "./options.ts";
import { addRunbooks, withSettings } from "./settings.ts";

type DoctorFlags = WithConfig & {
  readonly testAlert: boolean;
};

export function addDoctorCommand(program: Command, cli: Cli): void {
  const { io, env, done } = cli;
  program
    .command("doctor [cluster]")
    .addOption(
      new Option(
        "--test-alert",
        "Also send a test alert through Alertmanager to sealwatch. The alert pages no one",
      ).default(false),
    )
    .addOption(configOption(env))
    .addOption(jsonOption())
    .action(async (cluster: string | undefined, { config, json, testAlert }: DoctorFlags) => {
      const examine = async (settings: ConfigSettings): Promise<number> => {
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
