import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { startRequestLoop } from "../../../support/request-loop.ts";

/** Reads a secret with a leaked token on every node, again and again. */
export type Intruder = AsyncDisposable & {
  readonly token: string;
  /** Identifies the token in the audit log and in lists. It is not a secret, but must still never be shown in full. */
  readonly accessor: string;
  /** Names of the nodes that returned the secret since a moment (`Date.now()`). */
  readonly gotFrom: (since: number) => readonly string[];
  /** How many requests it has sent since a moment, whatever their result. */
  readonly askedSince: (since: number) => number;
  /** Waits until these nodes (default: all) have returned the secret once more. */
  readonly getsFrom: (...nodes: readonly OpenBaoNode[]) => Promise<void>;
  /** Waits until the intruder has been refused on all nodes for this many rounds. */
  readonly getsNothing: (rounds?: number) => Promise<void>;
};

/**
 * Enables userpass with one user who may read the secret. Returns a login function, which gives the status and any
 * token.
 */
export async function prepareLogin(
  cluster: OpenBaoCluster,
): Promise<() => Promise<{ readonly status: number; readonly token: string }>> {
  const active = await cluster.activeNode();
  await cluster.call(active, "POST", "sys/auth/userpass", { type: "userpass" });
  await cluster.call(active, "POST", "sys/policies/acl/payments", { policy: READS });
  const user = { password: "canary-of-the-contractor", token_policies: "payments" };
  await cluster.call(active, "POST", "auth/userpass/users/contractor", user);
  return async () => {
    const path = "auth/userpass/login/contractor";
    const { statusCode, body } = await cluster.call(active, "POST", path, { password: user.password }, "");
    const token = (body as { readonly auth?: { readonly client_token: string } } | undefined)?.auth?.client_token;
    return { status: statusCode, token: token ?? "" };
  };
}

/** The pause between two reads of one node. It is short, but leaves CPU time for other work. */
const INTERVAL_MS = 100;

const READS = 'path "payments/*" { capabilities = ["read"] }';

/** Puts a secret into the cluster, leaks a token for it (or takes one that a login gave), and begins to read on every node. */
export async function startIntruder(cluster: OpenBaoCluster, given?: string): Promise<Intruder> {
  const active = await cluster.activeNode();
  // A second intruder finds it mounted already.
  await cluster.call(active, "POST", "sys/mounts/payments", { type: "kv" });
  await cluster.call(active, "POST", "payments/database", { password: "canary-of-payments" });
  const token = given ?? (await cluster.createToken(READS));
  const { body } = await cluster.call(active, "POST", "auth/token/lookup", { token });
  const { accessor } = (body as { readonly data: { readonly accessor: string } }).data;
  const { nodes: all, caFile } = cluster;
  const read = { caFile, token, method: "GET", path: "payments/database", body: "", parallel: 1 } as const;
  const clients = startRequestLoop(
    ...all.map(({ address }) => ({ ...read, address, pauseMs: INTERVAL_MS, timeoutMs: 20_000 })),
  );
  const got = () => clients.results().filter(({ status }) => status === 200);
  const gotFrom = (since: number): readonly string[] => [
    ...new Set(
      got()
        .filter(({ to }) => to >= since)
        .map(({ loop }) => all[loop]?.name ?? ""),
    ),
  ];
  const requestsSince = (since: number): number => clients.results().filter(({ to }) => to >= since).length;
  await waitFor("the intruder's first request", async () => clients.results()[0]);
  return {
    token,
    accessor,
    gotFrom,
    askedSince: requestsSince,
    getsFrom: async (...nodes) => {
      const since = Date.now();
      const wanted = (nodes.length === 0 ? cluster.nodes : nodes).map(({ name }) => name);
      await waitFor(`the intruder read on ${wanted.join(", ")}`, async () =>
        wanted.every((name) => gotFrom(since).includes(name)) ? true : undefined,
      );
    },
    getsNothing: async (rounds = 3) => {
      await waitFor("the intruder get nothing", async () => {
        const last = got().at(-1)?.to ?? 0;
        return requestsSince(last + 1) >= rounds * cluster.nodes.length ? true : undefined;
      });
    },
    [Symbol.asyncDispose]: clients.stop,
  };
}
