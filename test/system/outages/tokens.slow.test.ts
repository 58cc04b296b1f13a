import { waitFor } from "../../../src/demo/wait-for.ts";
import { describeWith } from "../../support/real.ts";
import { fastForward } from "./fast-forward.ts";
import { repeat, write } from "./operator.ts";
import { runIncidents } from "./run-incidents.ts";
import type { Incident } from "./incident.ts";

const ATTEMPT = { vault: "sys/generate-root/attempt", openbao: "sys/generate-root-token/attempt" };

const INCIDENTS: readonly Incident[] = [
  {
    report: "V6",
    title: "The emergency root token cannot be made: another attempt is open",
    problem: "open-ceremony",
    leavesNoTrace: true,
    make: async ({ cluster, watch }) => {
      await watch();
      const path = ATTEMPT[cluster.product];
      await write(cluster, path);
      return { heal: async () => await cluster.call(await cluster.activeNode(), "DELETE", path) };
    },
  },
  {
    report: "V14",
    title: "One token is revoked, and 1 200 go with it",
    problem: "many-tokens-ended",
    make: async (environment) => {
      const { cluster, watch } = environment;
      const leader = await cluster.activeNode();
      const token = await cluster.createToken(`path "auth/token/create" { capabilities = ["update"] }`);
      await repeat(1200, async () => await cluster.call(leader, "POST", "auth/token/create", {}, token));
      await watch();
      // The request is not awaited, because the revocation takes longer than its time limit.
      void cluster.call(await cluster.activeNode(), "POST", "auth/token/revoke", { token }).catch(() => undefined);
      const isOver = async (): Promise<true | undefined> => {
        const { body } = await cluster.call(await cluster.activeNode(), "GET", "auth/token/accessors?list=true");
        return (body as { readonly data: { readonly keys: readonly string[] } }).data.keys.length < 10 || undefined;
      };
      // The problem lasts for ten minutes after the last revocation.
      const heal = async (): Promise<void> => {
        await waitFor("the end of the revocations", isOver, { timeoutMs: 200_000, everyMs: 1000 });
        await fastForward(environment, 10);
      };
      return { heal };
    },
  },
];

describeWith(["vault", "prometheus", "alertmanager"], "incidents with tokens, on HashiCorp Vault", () => {
  runIncidents("vault", INCIDENTS);
});

describeWith(["openbao", "prometheus", "alertmanager"], "incidents with tokens, on OpenBao", () => {
  runIncidents("openbao", INCIDENTS);
});
