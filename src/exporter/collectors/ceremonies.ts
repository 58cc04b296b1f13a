import { callBudget } from "../../diagnosis/observation/call-budget.ts";
import { ceremoniesOf, ceremonyPolicy, readCeremony, type CeremonyName } from "../../diagnosis/facts/ceremonies.ts";
import type { CeremonyStatus } from "../../vault/endpoints/keys.ts";
import {
  activeProbe,
  gauge,
  awaitOrNoteFailure,
  withSamples,
  type CollectContext,
  type Collector,
  type Family,
  type FamilyDeclaration,
} from "../collector.ts";

/** Leaves time for two calls in a row: an old OpenBao has only the older path. */
const DEADLINE_SHARE = 0.25;

const LABEL_HELP =
  "ceremony is root-token (a root token is generated), rekey (new key shares) or recovery-rekey (new recovery keys; only with auto-unseal).";
const inProgress = gauge(
  "sealwatch_ceremony_in_progress",
  `1 if it was started and is not done, 0 if not. ${LABEL_HELP}`,
  ["ceremony"],
);
const progress = gauge(
  "sealwatch_ceremony_progress",
  `Key shares given so far, 0 when none is in progress. ${LABEL_HELP}`,
  ["ceremony"],
);
const required = gauge("sealwatch_ceremony_required", `Key shares that are required. ${LABEL_HELP}`, ["ceremony"]);

const ALL: readonly CeremonyName[] = ["root-token", "rekey", "recovery-rekey"];

/** Shows whether a root token or new key shares are being generated, which should never happen unannounced. */
export const ceremonies: Collector = {
  name: "ceremonies",
  help: "Root-token generation and rekeying in progress, from the active node; never a nonce, an OTP or an encoded token.",
  families: [inProgress, progress, required],
  policy: ceremonyPolicy(ALL),
  async collect(context) {
    const seen = await readCeremonies(context);
    return [
      perCeremony(inProgress, seen, ({ started }) => Number(started)),
      perCeremony(progress, seen, (status) => status.progress),
      perCeremony(required, seen, (status) => status.required),
    ];
  },
};

type NamedCeremony = { readonly name: CeremonyName; readonly status: CeremonyStatus };

async function readCeremonies(context: CollectContext): Promise<readonly NamedCeremony[]> {
  const { node, health, seal } = await activeProbe(context);
  const budget = callBudget(context, DEADLINE_SHARE);
  const server = {
    product: await context.cluster.product(budget),
    version: health?.version ?? "",
    hasRecoveryKeys: seal?.recoverySeal === true,
  };
  const read = ceremoniesOf(server).map(async (name) => {
    const status = await awaitOrNoteFailure(context, readCeremony(node, name, server, budget));
    return status === undefined ? [] : [{ name, status }];
  });
  return (await Promise.all(read)).flat();
}

function perCeremony(
  family: FamilyDeclaration,
  seen: readonly NamedCeremony[],
  value: (status: CeremonyStatus) => number,
): Family {
  const samples = seen.map(({ name, status }) => ({ labels: { ceremony: name }, value: value(status) }));
  return withSamples(family, samples);
}
