import { holderName, systemTimers } from "../../../../src/app/system.ts";
import { silentLogger } from "../../../../src/lib/logger.ts";
import { Secret } from "../../../../src/lib/secret.ts";
import type { ClusterLocks } from "../../../../src/runs/runner/ports.ts";
import { openPostgresStore } from "../../../../src/runs/store/postgres/open.ts";
import { createChaosService } from "./chaos-fixture.ts";

/*
 * One process of the chaos suite, which drives runs until it is killed. At its start, it prints its holder ID on one
 * line. With the hook `stop-before-call`, it freezes itself after it has recorded a call as attempted and before it
 * sends the call. That is the only moment at which the locks are listed.
 */
const [port = "", database = "", vault = "", clusters = "", hook = ""] = process.argv.slice(2);

const store = await openPostgresStore({
  host: "127.0.0.1",
  port: Number(port),
  database,
  user: "sealwatch",
  readPassword: async () => new Secret("a-password-of-tests"),
  tls: { mode: "disable" },
  timers: systemTimers,
});
const holder = holderName();
const parts = hook === "stop-before-call" ? { ...store, locks: stopBeforeCall(store.locks) } : store;
const service = createChaosService({ store: parts, vault, holder, clusters: Number(clusters), logger: silentLogger });
await service.begin();
process.stdout.write(`${holder}\n`);

function stopBeforeCall(locks: ClusterLocks): ClusterLocks {
  return {
    ...locks,
    list: async () => {
      process.kill(process.pid, "SIGSTOP");
      return await locks.list();
    },
  };
}
