import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { helm } from "./helm.ts";

export const CHART = "helm/sealwatch";

export type Manifest = {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly data?: Readonly<Record<string, string>>;
  readonly [part: string]: unknown;
};

export type Rendered = {
  readonly text: string;
  readonly all: readonly Manifest[];
  readonly of: (kind: string) => readonly Manifest[];
};

/** Runs helm with these values, and gives what it printed; throws what it said if it fails. */
export async function helmWith(values: object, args: readonly string[]): Promise<string> {
  await using directory = await temporaryDirectory();
  const file = join(directory.path, "values.yaml");
  await writeFile(file, stringify(values));
  const { exitCode, stdout, stderr } = await helm([...args, "--values", file]);
  if (exitCode !== 0) throw new Error(stderr + stdout);
  return stdout;
}

/** Renders the release `sealwatch` in the namespace `watch`. */
export async function render(values: object, ...args: readonly string[]): Promise<Rendered> {
  const text = await helmWith(values, ["template", "sealwatch", CHART, "--namespace", "watch", ...args]);
  const all = parseAllDocuments(text).flatMap((document) => (document.toJS() as Manifest | null) ?? []);
  return { text, all, of: (kind) => all.filter((manifest) => manifest.kind === kind) };
}

/** With this `access` someone can start a run, so that the chart installs more than the exporter. */
export const access = { people: [{ name: "alice", role: "approver", cli: "alice" }] };

/** A cluster of the configuration whose node never responds. */
export function cluster(more: object = {}): object {
  return { name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }], ...more };
}
