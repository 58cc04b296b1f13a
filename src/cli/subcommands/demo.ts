import { once } from "node:events";
import { createLogger } from "../../app/logger.ts";
import { CLUSTER } from "../../demo/demo-cluster.ts";
import { startDemoEnvironment, type DemoEnvironment } from "../../demo/demo-environment.ts";
import { WEB_PATH } from "../../demo/page-server.ts";
import { runTour } from "../../demo/tour.ts";
import { formatDuration } from "../../lib/duration.ts";
import { within } from "../../slack/timing.ts";
import { EXIT, reportFailure, type Io } from "../io.ts";

export type DemoOptions = {
  readonly tour: boolean;
  readonly vaultBin?: string;
  readonly upgradeBin?: string;
  readonly port: string;
};

/** The shell's exit code for a program stopped by Ctrl-C. */
const INTERRUPTED = 130;

const STOP_MS = 30_000;

/** Starts the demo. With `tour` it runs the tour and exits; otherwise it reads commands until Ctrl-C. */
export async function demo(
  io: Io,
  options: DemoOptions,
  signal: AbortSignal,
  startEnvironment: typeof startDemoEnvironment = startDemoEnvironment,
): Promise<number> {
  const port = Number(options.port);
  if (!Number.isInteger(port) || port < 0 || port > 65_535) {
    io.err(`sealwatch demo: --port takes a number from 0 to 65535, not "${options.port}"`);
    return EXIT.badInput;
  }
  if (options.upgradeBin !== undefined && options.vaultBin === undefined) {
    io.err("sealwatch demo: --upgrade-bin needs --vault-bin, the binary to upgrade from");
    return EXIT.badInput;
  }
  const begun = performance.now();
  io.err("starting a cluster, sealwatch, and stand-ins for Slack and Prometheus …");
  const environment = await startEnvironment({
    vaultBin: options.vaultBin,
    upgradeBin: options.upgradeBin,
    port: options.tour ? 0 : port,
    logger: createLogger("error"),
  });
  await using _ = { [Symbol.asyncDispose]: async () => await stop(io, environment) };
  printAddresses(io, environment);
  if (options.tour && signal.aborted) return INTERRUPTED;
  if (!options.tour) return await play(io, environment, signal);
  try {
    await Promise.race([runTour(environment, io), once(signal, "abort")]);
    if (signal.aborted) return INTERRUPTED;
    io.out(`(${formatDuration(performance.now() - begun)})`);
    return EXIT.fine;
  } catch (error) {
    reportFailure(io, error);
    return EXIT.failed;
  }
}

/**
 * Waits at most `STOP_MS` for the demo to stop. The demo has no data to save, and the process's exit handlers remove
 * whatever is left.
 */
async function stop(io: Io, environment: DemoEnvironment): Promise<void> {
  if (!(await within(STOP_MS, Promise.resolve(environment[Symbol.asyncDispose]()))))
    io.err(`sealwatch demo: not everything has stopped after ${formatDuration(STOP_MS)}; exiting now`);
}

function printAddresses(io: Io, { pageUrl, slack, cluster }: DemoEnvironment): void {
  const { origin } = new URL(pageUrl);
  io.out(`metrics: ${origin}/metrics`);
  io.out(`web: ${origin}${WEB_PATH}/`);
  io.out(`slack: ${slack.pageUrl}`);
  io.out(`vault: ${cluster.what}, ${cluster.nodes.map(({ name, address }) => `${name} ${address}`).join(", ")}`);
}

const HELP = [
  "or type a command here:",
  "  seal NODE      seal the node; the alert's card appears in Slack within seconds",
  "  share NODE     enter one key share at the node (two shares unseal it)",
  "  destroy NODE   destroy the machine and its disk for good",
  "  quit           end the demo (or Ctrl-C)",
];

async function play(io: Io, environment: DemoEnvironment, signal: AbortSignal): Promise<number> {
  io.out(`\nOpen this page, which has the chat, the faults and a tour: ${environment.pageUrl}\n`);
  for (const line of HELP) io.out(line);
  const shares = new Map<string, number>();
  while (!signal.aborted) {
    const line = await io.ask("demo> ", signal, { typeAhead: true });
    if (line === undefined) break;
    const [command = "", node = ""] = line.trim().split(/\s+/u);
    if (command === "quit") return EXIT.fine;
    if (command !== "") await act(io, environment, { command, node, shares });
  }
  // The input has ended (it is not a terminal): keep running until Ctrl-C.
  if (!signal.aborted) await once(signal, "abort");
  return EXIT.fine;
}

type Act = { readonly command: string; readonly node: string; readonly shares: Map<string, number> };

async function act(io: Io, { cluster }: DemoEnvironment, { command, node, shares }: Act): Promise<void> {
  const known = cluster.nodes.map(({ name }) => name);
  if (!["seal", "share", "destroy"].includes(command) || !known.includes(node)) {
    io.out(`the commands are seal, share and destroy, each with a node of ${CLUSTER}: ${known.join(", ")}; or quit`);
    return;
  }
  try {
    if (command === "seal") await cluster.seal(node);
    if (command === "destroy") await cluster.destroy(node);
    if (command === "share") {
      const holder = shares.get(node) ?? 0;
      await cluster.enterShare(node, holder);
      shares.set(node, (holder + 1) % cluster.threshold);
    }
    io.out(`${command} ${node}: done`);
  } catch (error) {
    reportFailure(io, error);
  }
}
