import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { request } from "node:http";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { describeWith } from "../../support/real.ts";
import { every } from "./application.ts";
import { editConfig, repeat, rollOut, write } from "./operator.ts";
import { runIncidents } from "./run-incidents.ts";
import type { Incident } from "./incident.ts";

const SMALL_ENTRIES = '\n  max_entry_size = "8192"';
const QUOTA = "sys/quotas/rate-limit/global";

/** Vault keeps all entities in 256 entries of its storage. Fills them with large entities first, and the gaps with small ones. */
async function fillIdentityStore(cluster: OpenBaoCluster): Promise<void> {
  const leader = await cluster.activeNode();
  for (const fields of [14, 2, 0])
    await repeat(600, async () => {
      const values = Array.from({ length: fields }, (_, index) => [`k${index}`, randomBytes(375).toString("base64")]);
      await cluster.call(leader, "POST", "identity/entity", { metadata: Object.fromEntries(values) as object });
    });
}

/** A first login makes an entity. */
async function logInFirstTime(cluster: OpenBaoCluster, role: string): Promise<void> {
  const leader = await cluster.activeNode();
  await cluster.call(leader, "POST", "auth/approle/role/app/role-id", { role_id: role });
  await cluster.call(leader, "POST", "auth/approle/login", { role_id: role }, "");
}

/** Sends from 127.0.0.2, because the rate limit counts per address and already refuses 127.0.0.1. */
async function raiseLimit(address: string, token: string): Promise<void> {
  const options = { method: "POST", localAddress: "127.0.0.2", agent: false, headers: { "x-vault-token": token } };
  const sent = request(`${address}/v1/${QUOTA}`, options, (response) => response.resume());
  await once(sent.end(JSON.stringify({ rate: 1000, interval: 1 })), "close");
}

const INCIDENTS: readonly Incident[] = [
  {
    report: "V8",
    title: "The identity store is full: first logins fail, and every light is green",
    // OpenBao does not count its responses by status code.
    only: "vault",
    problem: "requests-fail",
    make: async ({ cluster, watch, hold }) => {
      const edit = async (from: string, to: string) =>
        await rollOut(cluster, async (node) => await editConfig(node, (config) => config.replace(from, to)));
      await write(cluster, "sys/auth/approle", { type: "approle" });
      await write(cluster, "auth/approle/role/app", { bind_secret_id: false, token_bound_cidrs: "127.0.0.0/8" });
      await edit('storage "raft" {', `storage "raft" {${SMALL_ENTRIES}`);
      await fillIdentityStore(cluster);
      await watch();
      hold(every(250, async (turn) => await logInFirstTime(cluster, `role-${turn}`)));
      return { node: (await cluster.activeNode()).name, heal: async () => await edit(SMALL_ENTRIES, "") };
    },
  },
  {
    report: "V12",
    title: "A request limit refuses every client behind the load balancer, and the monitoring too",
    problem: "request-limit",
    make: async ({ cluster, watch, hold }) => {
      await watch();
      const leader = await cluster.activeNode();
      await write(cluster, QUOTA, { rate: 5, interval: 1, block_interval: 60 });
      hold(every(50, async () => await cluster.call(leader, "GET", "cubbyhole/busy")));
      return { heal: async () => await raiseLimit(leader.address, cluster.rootToken) };
    },
  },
];

describeWith(["vault", "prometheus", "alertmanager"], "incidents with requests, on HashiCorp Vault", () => {
  runIncidents("vault", INCIDENTS);
});

describeWith(["openbao", "prometheus", "alertmanager"], "incidents with requests, on OpenBao", () => {
  runIncidents("openbao", INCIDENTS);
});
