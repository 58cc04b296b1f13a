import type { ExposedFamily } from "../exporter/expose.ts";
import { PART_STATES, type PartStatus } from "./parts.ts";

/** The family that tells how the parts are, for the page of metrics and for its documentation. */
export const PART_FAMILY = {
  name: "sealwatch_part_state",
  help: "1 for the state that a part of sealwatch is in, 0 for the others. A part that waits works again by itself when the part that it needs does.",
  type: "gauge",
  labels: ["part", "state"],
} as const;

/** Tells the state of every part as metrics. */
export function partFamily(parts: readonly PartStatus[]): ExposedFamily {
  const { name, help, type } = PART_FAMILY;
  const samples = parts.flatMap((part) =>
    PART_STATES.map((state) => ({ labels: { part: part.name, state }, value: Number(part.state === state) })),
  );
  return { name, help, type, samples };
}

/** Tells the state of every part to people, a line each. */
export function partLines(parts: readonly PartStatus[]): readonly string[] {
  return parts.map(({ name, state, since, why }) => {
    const line = `${name}: ${state} since ${new Date(since).toISOString()}`;
    return why === undefined ? line : `${line}: ${why.replaceAll(/\s+/gu, " ")}`;
  });
}

/** Says to people that runs cannot be read or written, and since when; undefined when they can. */
export function whyNoRuns(parts: readonly PartStatus[]): string | undefined {
  const store = parts.find(({ name }) => name === "store");
  if (store === undefined || store.state === "ready") return undefined;
  const since = new Date(store.since).toISOString().replace("T", " ").slice(0, 16);
  return `Runs and alerts cannot be read or changed since ${since} UTC, because sealwatch cannot use its store. It tries again by itself; \`/-/ready\` says why. The terminal and the web page need the same store.`;
}

/** Says since when and why the store cannot be asked, as the reason of a failure. */
export function whyNoStore(parts: readonly PartStatus[]): string {
  const store = parts.find(({ name }) => name === "store");
  if (store?.why === undefined) return "the store is being opened";
  return `the store does not work since ${new Date(store.since).toISOString()} (${store.why})`;
}
