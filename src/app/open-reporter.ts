import { pollUntilDecided } from "../diagnosis/poll-until-decided.ts";
import { withOfferedRunbook } from "../diagnosis/advice/offered-runbook.ts";
import { createReporter, type Reporter } from "../diagnosis/reports/reporter.ts";
import { limitDutyCycle } from "../lib/cache.ts";
import type { VaultCluster } from "../vault/cluster.ts";
import { createPollCluster, createReadAnew } from "./diagnose.ts";
import type { MonitoringContext } from "./monitoring.ts";
import { systemClock, systemTimers } from "./system.ts";

/**
 * The share of the time in which viewers can keep Vault busy with expiry reports. Listing the secrets may take one
 * request for each secret.
 */
const EXPIRY_DUTY_CYCLE = 0.1;

/** The server's reports for terminals, from the diagnosis that Slack and the web UI show. */
export function openReporter({ diagnosis, reloadable, env, logger }: MonitoringContext): Reporter {
  const config = reloadable.config.current;
  // This signal never aborts. A poll has its own timeout, and an aborted poll would store that every node has timed
  // out.
  const { signal } = new AbortController();
  // Unlike the web UI, these reports share no earlier poll: a script that has just changed a node needs a new reading.
  const poll = createPollCluster(diagnosis.forStatus, systemClock);
  const waiting = { signal, clock: systemClock, timers: systemTimers };
  const readAnew = createReadAnew({ config, env, logger, view: async () => undefined, watches: NO_WATCHES });
  const reporter = createReporter({
    poll: async (cluster) => await pollUntilDecided(async () => await poll(cluster, { signal }), waiting),
    readAnew: async (cluster) => await readAnew(cluster, { signal }),
    configOf: (name) => config().clusters.find((each) => each.name === name),
    fitNextAction: (view) => withOfferedRunbook(view, reloadable.runbooks.current()),
    clock: systemClock,
  });
  const listings = new WeakMap<VaultCluster, () => ReturnType<Reporter["expiry"]>>();
  return {
    ...reporter,
    expiry: async (cluster, query) => {
      const list =
        listings.get(cluster) ??
        limitDutyCycle(async () => await reporter.expiry(cluster, query), EXPIRY_DUTY_CYCLE, systemClock);
      listings.set(cluster, list);
      return await list();
    },
  };
}

/** The expiry report needs neither backups nor logs. */
const NO_WATCHES = { backups: [] };
