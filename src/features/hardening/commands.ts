import { Option, type Command } from "commander";
import type { Cli, WithConfig } from "../../cli/options.ts";

/** Either option makes `sealwatch doctor` run the checklist in place of its usual examination. */
export function addHardeningOptions(program: Command, cli: Cli): void {
  const check = async (
    cluster: string | undefined,
    flags: WithConfig & { readonly tokenFile?: string },
  ): Promise<void> => {
    const { config, json, tokenFile } = flags;
    const { withSettings } = await import("../../cli/settings.ts");
    const { doctorHardening } = await import("./doctor-hardening.ts");
    cli.done(
      await withSettings(
        cli,
        config,
        async (settings) => await doctorHardening(cli, settings, { cluster, tokenFile, json }),
      ),
    );
  };
  const options = [
    new Option(
      "--hardening",
      "Check the cluster against the hardening checklist instead. The exit code is 1 if an item fails, or if the tokens or policies cannot be read",
    ).default(false),
    new Option(
      "--token-file <file>",
      "Run the hardening checks with the Vault token in this file. `sealwatch policy hardening` prints the policy that the token needs",
    ),
  ];
  const doctor = program.commands.find((command) => command.name() === "doctor");
  for (const option of options)
    doctor?.addOption(option.conflicts("testAlert")).on(`option:${option.name()}`, () => doctor.action(check));
}
