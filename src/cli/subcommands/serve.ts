import { once } from "node:events";
import { enableCompileCache } from "node:module";
import type { App } from "../../app/app.ts";
import type { ServeFlags } from "../../app/monitoring.ts";
import { NOT_HOST_AND_PORT, readBindAddress } from "../../lib/address.ts";
import { cacheFolder } from "../../lib/package/files.ts";
import { EXIT, type Io } from "../io.ts";
import { withSettings, type Env } from "../settings.ts";

type BackupFlags = { readonly backups?: string; readonly backupInterval?: string };

/** Runs the server until SIGTERM or SIGINT. SIGHUP reloads the configuration and the runbooks. */
export async function serve(io: Io, file: string, given: Env, flags: ServeFlags & BackupFlags = {}): Promise<number> {
  if (flags.listen !== undefined && readBindAddress(flags.listen) === undefined) {
    io.err(`sealwatch: cannot use --listen: ${NOT_HOST_AND_PORT}`);
    return EXIT.badInput;
  }
  if (flags.backups?.trim() === "") {
    io.err(
      "sealwatch: cannot use --backups: it is empty; if it comes from a shell variable, check that the variable is set",
    );
    return EXIT.badInput;
  }
  // As variables, the flags also apply to each reload.
  const env = {
    ...given,
    ...(flags.backups !== undefined && { SEALWATCH_BACKUPS: flags.backups }),
    ...(flags.backupInterval !== undefined && { SEALWATCH_BACKUP_INTERVAL: flags.backupInterval }),
  };
  // Listen before anything is loaded, so that a signal during the start still shuts down cleanly.
  const stopRequested = Promise.race([once(process, "SIGTERM"), once(process, "SIGINT")]);
  // A SIGHUP during the start is ignored: the files are being read anyway.
  let app: App | undefined;
  process.on("SIGHUP", () => void app?.reload());
  return await withSettings({ io, env }, file, async (settings) => {
    if ((await import("../../app/uses-store.ts")).usesStore(settings)) enableCompileCache(cacheFolder);
    const [{ startApp }, { createLogger }] = await Promise.all([
      import("../../app/app.ts"),
      import("../../app/logger.ts"),
    ]);
    const logger = createLogger(settings.config.log.level);
    app = await startApp({ settings, env, logger, flags });
    io.err(`sealwatch listens on ${app.address} (metrics: ${app.address}/metrics)`);
    await stopRequested;
    logger.info("stopping");
    await app.stop();
    return EXIT.fine;
  });
}
