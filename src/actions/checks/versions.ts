import { z } from "zod";
import { compareVersions, parseVersion, type Version } from "../../vocabulary/version.ts";
import { defineCheck } from "../action.ts";
import { formatList, labeledList } from "../sentence.ts";
import { readNodeStates } from "../shared/nodes.ts";

const Names = z.array(z.string());

/**
 * Reads every node's version, sealed or not, and compares it with a target: Vault and OpenBao cannot be downgraded once
 * the newer version has written data. Needs no token.
 */
export const versions = defineCheck({
  name: "vault.versions",
  summary: "Compare the versions of all nodes",
  input: z.strictObject({
    target: z
      .string()
      .refine((text) => parseVersion(text) !== undefined, "a version like 1.21.2 or 1.21.2+ent")
      .optional()
      .describe("The version that is to be installed: `1.21.2`, `1.21.2+ent`."),
    releases: z
      .string()
      .refine((text) => text.split(" ").every((each) => parseVersion(each) !== undefined), "versions like 1.20.0 2.0.0")
      .optional()
      .describe("Versions with breaking changes, separated by spaces."),
  }),
  output: z.object({
    nodes: z
      .array(
        z.object({
          name: z.string().describe("Its name in the configuration."),
          version: z.string().describe("The version as it reports it: `1.21.2`, `1.21.2+ent`."),
        }),
      )
      .describe("One entry for each node that reports a readable version, sealed or not."),
    unknown_names: Names.describe("Nodes that report no readable version."),
    oldest: z.string().describe("The lowest version in `nodes`; empty if no node reports one."),
    newest: z.string().describe("The highest version in `nodes`; empty if no node reports one."),
    skew: z.boolean().describe("The reported versions differ, ignoring the build."),
    edition_skew: z.boolean().describe("Some are Vault Enterprise and others are not, the target included."),
    target_newer: z
      .boolean()
      .describe("Every node reported its version, and the target is newer than all of them; false without a target."),
    target_older: z
      .boolean()
      .describe("The target is older than some node's version, and must not be installed there."),
    target_names: Names.describe("Nodes that have the target's version already."),
    crossed: Names.describe("Those of `releases` up to the target that some node is not known to have reached."),
  }),
  sentence: (result) =>
    `Versions: ${formatList(result.nodes.map(({ name, version }) => `${name} ${version}`))}.${labeledList("Unknown", result.unknown_names)}`,
  policy: [],
  read: async (context, { target: text, releases = "" }) => {
    const readings = await readNodeStates(context);
    const reported = readings.flatMap(({ node, health }) => toNodeVersions(node.name, health?.version ?? ""));
    const unknown = readings
      .map(({ node }) => node.name)
      .filter((name) => reported.every((each) => each.name !== name));
    const target = text === undefined ? undefined : parseVersion(text);
    return {
      nodes: reported.map(({ name, text: version }) => ({ name, version })),
      unknown_names: unknown,
      ...span(reported),
      edition_skew: new Set([...reported.map(({ version }) => version.enterprise), ...editionOf(target)]).size > 1,
      ...evaluateVersions(target, reported, unknown.length === 0),
      crossed: releases
        .split(" ")
        .filter((release) => isCrossed(release, target, unknown.length === 0 ? reported : [])),
    };
  },
});

type NodeVersion = { readonly name: string; readonly text: string; readonly version: Version };

function toNodeVersions(name: string, text: string): NodeVersion[] {
  const version = parseVersion(text);
  return version === undefined ? [] : [{ name, text, version }];
}

function span(reported: readonly NodeVersion[]) {
  const byAge = reported.toSorted((left, right) => compareVersions(left.version, right.version));
  const [oldest, newest] = [byAge[0], byAge.at(-1)];
  if (oldest === undefined || newest === undefined) return { oldest: "", newest: "", skew: false };
  const skew = compareVersions(oldest.version, newest.version) !== 0;
  return { oldest: oldest.text, newest: newest.text, skew };
}

/** A pre-release has the changes of its release. */
function isCrossed(text: string, target: Version | undefined, from: readonly NodeVersion[]): boolean {
  const [release, to] = [parseVersion(text), parseVersion(target?.numbers.join(".") ?? "")];
  if (release === undefined || to === undefined || compareVersions(release, to) > 0) return false;
  return from.length === 0 || from.some(({ version }) => compareVersions(version, release) < 0);
}

function editionOf(version: Version | undefined): readonly boolean[] {
  return version === undefined ? [] : [version.enterprise];
}

function evaluateVersions(target: Version | undefined, reported: readonly NodeVersion[], complete: boolean) {
  if (target === undefined) return { target_newer: false, target_older: false, target_names: [] };
  const ages = reported.map(({ name, version }) => ({ name, age: compareVersions(target, version) }));
  return {
    target_newer: complete && ages.length > 0 && ages.every(({ age }) => age > 0),
    target_older: ages.some(({ age }) => age < 0),
    target_names: ages.filter(({ age }) => age === 0).map(({ name }) => name),
  };
}
