import { ok } from "../../verdict.ts";
import type { Rule } from "../rule.ts";

/** Lists what else sealwatch could monitor about clients. */
export const clients: Rule = {
  name: "clients",
  evaluate: ({ evaluation, config }) => {
    const { dependencies, unread = "the mounts were not listed" } = evaluation.clients ?? {};
    if (dependencies === undefined) return [ok(`the expiry of issuers and tokens is not watched: ${unread}`)];
    const count = (kind: string): number => dependencies.filter((each) => each.kind === kind).length;
    const seen = `watches the expiry of ${count("pki")} PKI mount(s) and ${count("token")} token(s)`;
    const denied = dependencies.filter(({ found }) => found?.gap === "denied").map(({ subject }) => subject);
    const roles = `; to check the roles' TTLs and the CRLs of ${denied.join(", ")}, list them in clients.pkiMounts and write \`sealwatch policy\` to the cluster again`;
    const address = config.clients?.address === undefined && config.nodes.length > 1;
    return [
      ok(
        `${seen}${denied.length === 0 ? "" : roles}${address ? "; set clients.address to watch a load balancer" : ""}`,
      ),
    ];
  },
};
