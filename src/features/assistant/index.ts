import { configOption, idTokenOption, withTerminal, type WithConfig } from "../../cli/options.ts";
import type { Feature } from "../feature.ts";

/** The tools of the Model Context Protocol. An assistant has no tool that answers or approves a run. */
export const assistant: Feature = {
  addCommands: (program, cli) => {
    program
      .command("mcp")
      .addOption(configOption(cli.env))
      .addOption(idTokenOption(cli.env))
      .action(async (options: WithConfig) => await withTerminal(cli, options, (await import("./mcp.ts")).mcp));
  },
  help: {
    mcp: {
      description: `Serves the Model Context Protocol on standard input and output. Configure your AI assistant to
      start this command. The assistant can then read the state of clusters, alerts, runs and runbooks, and start dry
      runs. It cannot approve a change, answer a question or abort a run.`,
    },
  },
  routes: [
    {
      path: "/mcp",
      group: "api",
      access: "token",
      open: async (sources, signIn) => (await import("./open-router.ts")).openRouter(sources, signIn),
    },
  ],
};
