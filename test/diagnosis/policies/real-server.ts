/* One real node of each release, on which a token's request shows what its policies allow. */
import { afterAll, beforeAll } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { requireBinary } from "../../support/binaries.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeWith } from "../../support/real.ts";

const BINARIES = ["vault-previous", "vault", "vault-2", "openbao-previous", "openbao"] as const;

const METHODS = { read: "GET", list: "GET", create: "PUT", update: "PUT", delete: "DELETE" } as const;

export const rule = (path: string, capabilities: string) =>
  `path "${path}" { capabilities = ${JSON.stringify(capabilities.split(" ").filter(Boolean))} }\n`;

export type RealServer = Awaited<ReturnType<typeof startServer>>;

export function describeOnReleases(title: string, suite: (server: () => RealServer) => void): void {
  for (const tool of BINARIES)
    describeWith([tool], `${tool}: ${title}`, () => {
      let server: RealServer;
      beforeAll(async () => void (server = await startServer(tool)));
      afterAll(async () => await server.cluster[Symbol.asyncDispose]());
      suite(() => server);
    });
}

async function startServer(tool: (typeof BINARIES)[number]) {
  const product = tool.startsWith("vault") ? ("vault" as const) : ("openbao" as const);
  const cluster = await openBaoForTest({ product, binary: requireBinary(tool), nodes: 1, tls: false });
  const [node] = cluster.nodes;
  const admin = async (method: string, path: string, body?: object) => {
    const response = await cluster.call(node, method, path, body);
    if (response.statusCode >= 300) throw new Error(`${path}: ${JSON.stringify([response.body, body])}`);
    return response.body;
  };
  return {
    cluster,
    product,
    admin,
    version: (await admin("GET", "sys/health")).version as string,
    mountKv2: async (path: string) => {
      await admin("POST", `sys/mounts/${path}`, { type: "kv", options: { version: "2" } });
      await waitFor("the KV engine", async () => await admin("GET", `${path}/config`));
    },
    /** Writes the policy, and returns a token that has no other. */
    tokenWith: async (name: string, policy: string): Promise<string> => {
      await admin("PUT", `sys/policies/acl/${name}`, { policy });
      return (await admin("POST", "auth/token/create", { policies: [name], no_default_policy: true })).auth
        .client_token;
    },
    /** The status of a real request. */
    send: async (token: string, operation: string, path: string, body: object = {}): Promise<number> => {
      const [method, query] = [METHODS[operation], operation === "list" ? "?list=true" : ""];
      return (await cluster.call(node, method, path + query, method === "PUT" ? body : undefined, token)).statusCode;
    },
  };
}
