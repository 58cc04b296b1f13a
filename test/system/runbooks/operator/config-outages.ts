/* Public outages of settings that a server accepts at first. docs/development/incidents.md has the reports. */
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { dataDirectory } from "../../../../src/demo/openbao/server-config.ts";
import { standbysOf } from "../drills/inspect.ts";
import { exitsWith, onPostgresql, restartSealed, startEmptyAndAlone } from "./inject-outage.ts";
import type { Outage } from "./outage.ts";

const SET_READ_ONLY = (value: string): string => `
  SET default_transaction_read_only = off; COMMIT;
  DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET default_transaction_read_only = ${value}', current_database()); END $$; COMMIT;
  SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND pid <> pg_backend_pid()`;

export const CONFIG_OUTAGES = {
  "read-only-database": {
    title: "PostgreSQL has become read-only",
    product: "vault",
    needs: ["postgresql"],
    advice: /read-only transaction[^]*Fix the/u,
    prepare: onPostgresql(async ({ execute }) => {
      await execute(SET_READ_ONLY("on"));
      return { named: /read-only/u, run: async () => await execute(SET_READ_ONLY("off")) };
    }),
  },
  "clustering-disabled": {
    title: "a standby with raft has disable_clustering",
    product: "openbao",
    advice: /clustering[^]*Fix why/iu,
    prepare: exitsWith((text) => `disable_clustering = true\n${text}`, /clustering/iu),
  },
  "unspecified-address": {
    title: "a standby's cluster_addr is 0.0.0.0",
    product: "openbao",
    advice: /unspecified IP[^]*Fix (?:why|the error)/u,
    prepare: () => ({
      inject: async ({ cluster }) =>
        await restartSealed(
          cluster,
          (text) => text.replace(/(cluster_addr = ".*\/\/)127.0.0.1/u, (_all, start) => `${start}0.0.0.0`),
          /unspecified IP/u,
        ),
    }),
  },
  "other-kms-key": {
    title: "a standby's seal stanza names another key",
    product: "vault",
    seal: "transit",
    advice: /decrypt|message authentication[^]*Fix the error/u,
    prepare: () => ({
      inject: async ({ cluster, kms }) => {
        await kms.call(await kms.activeNode(), "POST", "transit/keys/other", {});
        const useOther = (text: string): string =>
          text
            .replace(/key_name = ".*"/u, 'key_name = "other"')
            .replace(/\btoken = ".*"/u, `token = "${kms.rootToken}"`);
        return await restartSealed(cluster, useOther, /decrypt|another key/u);
      },
    }),
  },
  "join-without-address": {
    title: "an empty node's retry_join has no address",
    product: "vault",
    advice: /retry_join/u,
    prepare: () => ({
      inject: async ({ cluster }) => {
        const [node] = await standbysOf(cluster);
        const run = await startEmptyAndAlone(node, '  retry_join {\n leader_addr = "https://127.0.0.1:1"\n }\n');
        return { named: /retry_join/u, needsRestart: true, run };
      },
    }),
  },
  "scheme-in-peers": {
    title: "peers.json gave a standby an address with a scheme",
    product: "vault",
    advice: /too many colons|another address/u,
    prepare: () => ({
      inject: async ({ cluster }) => {
        const [odd] = await standbysOf(cluster);
        const peers = cluster.nodes.map((node) => ({
          id: node.name,
          address: node === odd ? node.clusterAddress : new URL(node.clusterAddress).host,
        }));
        for (const node of cluster.nodes) await node.kill();
        for (const node of [...cluster.nodes.filter((each) => each !== odd), odd]) {
          await writeFile(join(dataDirectory(node.directory), "raft", "peers.json"), JSON.stringify(peers));
          await node.start();
          if (node === odd) await cluster.activeNode();
          await node.unseal();
        }
        return undefined;
      },
    }),
  },
} satisfies Readonly<Record<string, Outage>>;
