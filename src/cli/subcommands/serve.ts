import { once } from "node:events";
import type { App } from "../../app/app.ts";
import type { ServeFlags } from "../../app/watching.ts";
import { EXIT, type Io } from "../io.ts";
import { configFor, type Env } from "../settings.ts";

/** Runs the server until SIGTERM or SIGINT; SIGHUP loads configuration and runbooks anew. */
export async function serve(io: Io, file: string, env: Env, flags: ServeFlags = {}): Promise<number> {
  // Heard before anything is loaded: a signal during the start ends the program in order.
  const asked = Promise.race([once(process, "SIGTERM"), once(process, "SIGINT")]);
  // Nor does one that asks for a reload end it: what is being started is the newest there is.
  let app: App | undefined;
  process.on("SIGHUP", () => void app?.reload());
  const settings = await configFor(io, file, env);
  if (settings === undefined) return EXIT.badInput;
  const [{ startApp }, { createLogger }] = await Promise.all([
    import("../../app/app.ts"),
    import("../../app/logger.ts"),
  ]);
  const logger = createLogger(settings.config.log.level);
  app = await startApp({ settings, env, logger, flags });
  io.err(`sealwatch listens on ${app.address} (metrics: ${app.address}/metrics)`);
  await asked;
  logger.info("stopping");
  await app.stop();
  return EXIT.fine;
}
