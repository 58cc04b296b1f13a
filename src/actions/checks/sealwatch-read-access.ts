import { z } from "zod";
import { evaluateTokenLife } from "../../diagnosis/evaluation/own-token.ts";
import { formatDuration } from "../../lib/duration.ts";
import { defineCheck } from "../action.ts";
import { asSentence } from "../sentence.ts";
import { requiredService, type ReadAccess } from "../services.ts";
import { nodeRead } from "../shared/calls.ts";

const STATES = ["good", "unconfigured", "unreadable", "refused", "too-small", "root", "ending", "short-lived"] as const;

/** Says why sealwatch cannot read a cluster, or soon will not. A refusal is a result. The output holds no secret. */
export const readAccess = defineCheck({
  name: "sealwatch.read-access",
  summary: "Examine sealwatch's own token or login for reading",
  input: z.strictObject({}),
  output: z.object({
    state: z
      .enum(STATES)
      .describe(
        "`good`; `unconfigured`; `unreadable`: the file or variable; `refused`: the token or the login; `too-small`: its policy; `root`; `short-lived`: less than a week is left; `ending`: that is also less than a twelfth of its life.",
      ),
    why: z.string().describe("The failure, if it is unreadable or refused."),
    kind: z.string().describe("`token`, `none`, or the login's method: `approle`, `kubernetes`, `jwt` or `cert`."),
    file: z.string().describe("The file of the token or of the login's secret; empty if it is a variable."),
    variable: z.string().describe("The environment variable; empty if it is a file."),
    mount: z.string().describe("Where the login's method is mounted."),
    role: z.string().describe("The login's role; empty for AppRole, of which sealwatch has only the id."),
    accessor: z.string().describe("The token's accessor; empty unless the token can look itself up."),
    policies: z.array(z.string()).describe("The token's own policies."),
    lacks: z.array(z.string()).describe("Paths on which it may not do what the collectors need."),
    left: z.string().describe("How long it lives, like `2d3h`; empty if that is unknown or it never expires."),
    renewable: z.boolean().describe("The token can be renewed."),
  }),
  sentence: ({ state, kind, why, lacks, left }) => {
    const lifetime = left === "" ? "never expires" : `expires in ${left}`;
    return {
      good:
        kind === "token"
          ? `sealwatch's token works, and ${lifetime}.`
          : `sealwatch logs in by ${kind}, and renews its own token.`,
      unconfigured: "The cluster has neither `token` nor `auth` in sealwatch's configuration.",
      unreadable: `sealwatch's secret is missing or unusable: ${asSentence(why)}`,
      refused:
        kind === "token"
          ? "sealwatch's token is refused: it has expired, was revoked, or belongs to another cluster."
          : `sealwatch's login fails: ${asSentence(why)}`,
      "too-small": `sealwatch's token is valid, but its policy lacks ${lacks.join(", ")}.`,
      root: "sealwatch has a root token, and must not keep it.",
      ending: `sealwatch's token ${lifetime}, and nothing renews it.`,
      "short-lived": `sealwatch's token ${lifetime} unless an agent renews it.`,
    }[state];
  },
  // It requests only what the `default` policy allows, and reports a token that lacks even that.
  policy: [],
  read: async (context) => {
    const { cluster, services } = context;
    const examine = requiredService(services.readAccess, {
      task: `examine the token for ${cluster.name}`,
      lack: "this sealwatch process has no configuration",
      advice: "run sealwatch doctor",
    });
    const access = await examine(cluster, nodeRead(context));
    const { origin, finding } = access;
    const token = finding.is === "valid" ? finding : undefined;
    const life = token?.life;
    return {
      state: evaluateAccess(access),
      why: "why" in finding ? finding.why : "",
      ...origin,
      accessor: token?.accessor ?? "",
      policies: [...(token?.policies ?? [])],
      lacks: [...(token?.lacks ?? [])],
      left: life?.expiresAtSeconds === undefined ? "" : formatDuration(life.ttlSeconds * 1000),
      renewable: life?.renewable ?? false,
    };
  },
});

function evaluateAccess({ origin, finding }: ReadAccess): (typeof STATES)[number] {
  if (finding.is !== "valid") return finding.is;
  const { policies, lacks, life } = finding;
  if (policies.includes("root")) return "root";
  if (lacks.length > 0) return "too-small";
  // sealwatch renews or replaces a token that it logged in for.
  return origin.kind !== "token" || life === undefined ? "good" : evaluateTokenLife(life);
}
