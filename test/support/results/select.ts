import { suggestion } from "../../../src/lib/nearest.ts";
import { WITHOUT_TEST_CASE, type Proof } from "./subjects.ts";

const OPTION = /^--(?<kind>runbook|alert)(?:=(?<name>.*))?$/u;

/** Turns `--runbook ID` and `--alert NAME` into arguments of Jest. Throws for a name that would select nothing. */
export async function jestArguments(args: readonly string[], list: () => Promise<readonly Proof[]>): Promise<string[]> {
  if (!args.some((arg) => OPTION.test(arg))) return [...args];
  const proofs = await list();
  const chosen: Proof[] = [];
  const others: string[] = [];
  const rest = args.values();
  for (const arg of rest) {
    const { kind, name } = OPTION.exec(arg)?.groups ?? {};
    if (kind === undefined) others.push(arg);
    else chosen.push(...choose(proofs, kind, name ?? rest.next().value ?? ""));
  }
  const alerts = chosen.filter(({ kind }) => kind === "alert").map(({ subject }) => subject);
  // Jest applies a name pattern to every file, so it would skip the runbook's drills.
  if (alerts.length > 0 && alerts.length < chosen.length)
    throw new Error("cannot select runbooks and alerts in one run; run one after the other");
  const names =
    alerts.length === 0 ? [] : [`--testNamePattern= (${[...new Set(alerts)].join("|")}) fire and resolve: `];
  return [...new Set(chosen.map(({ file }) => file)), ...names, ...others];
}

function choose(proofs: readonly Proof[], kind: string, name: string): readonly Proof[] {
  const known = Map.groupBy(
    proofs.filter((proof) => proof.kind === kind),
    ({ subject }) => subject,
  );
  const found = known.get(name);
  if (found !== undefined) return found;
  const hint = Object.hasOwn(WITHOUT_TEST_CASE, name)
    ? `: ${WITHOUT_TEST_CASE[name]}`
    : suggestion(name, [...known.keys()]);
  throw new Error(`cannot find a test of the ${kind} "${name}"${hint}`);
}
