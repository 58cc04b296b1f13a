import { POLICY_SETTINGS } from "../../../vocabulary/client-fixes.ts";
import { plain } from "../../../lib/plain-text.ts";
import { shellWord } from "../../../lib/shell-word.ts";
import { bad, counted, good, listed, MAX_NAMED, binaryOf, unknown } from "../point.ts";
import type { Evidence, HardeningPoint, FixStep } from "../point.ts";
import type { Grant } from "../policy-grants.ts";
import type { Policy } from "../read.ts";
import type { Walk } from "../walk.ts";

// `*`, `+/*`, `+/+`
const EVERY_MOUNT = /^(?:\+\/)*[*+]$/u;

// `sys/*`, `sys/+`, `sys*`, `s*`, and `+/sys/*` for every namespace
const ALL_OF_SYS = /^(?:\+\/)*(?:sys\/(?:\+\/)*[*+]|(?:s|sy|sys)\*)$/u;

const CHANGING = new Set(["create", "update", "patch", "delete", "sudo"]);

/** No policy may change all of `sys/`, nor read or change every mount. A wildcard within one mount is ordinary. */
export const wildcardPolicies: HardeningPoint = {
  name: "wildcard-policies",
  evaluate: (evidence) => {
    if ("why" in evidence.policies) return unknown(evidence.policies.why);
    const walked = evidence.policies.value;
    const broad = walked.found.filter(({ grants = [] }) => grants.some(isBroad));
    const gaps = gapsIn(walked, evidence);
    const { namespace } = evidence.config;
    const among = `${counted(walked.read, "policy", "policies")}${namespace === undefined ? "" : ` of namespace ${namespace}`}`;
    if (broad.length === 0)
      return (gaps.length === 0 ? good : unknown)([`no rule for everything in ${among}`, ...gaps].join("; "));
    const steps = broad.slice(0, MAX_NAMED).flatMap((policy, index) => narrow(policy, index + 1, evidence));
    return bad([`${broad.length} of ${among}: ${listed(broad.map(describe))}`, ...gaps].join("; "), steps);
  },
};

function isBroad({ path, capabilities }: Grant): boolean {
  const changes = capabilities.some((capability) => CHANGING.has(capability));
  return EVERY_MOUNT.test(path) ? changes || capabilities.includes("read") : changes && ALL_OF_SYS.test(path);
}

function describe({ name, grants = [] }: Policy): string {
  const rules = grants.filter(isBroad).map(({ path, capabilities }) => `${capabilities.join("/")} on "${path}"`);
  return `${name} has ${rules.join(" and ")}`;
}

function gapsIn({ listed: all, read, found, cutShort }: Walk<Policy>, { namespaces }: Evidence): readonly string[] {
  const unparsed = found.filter(({ grants }) => grants === undefined).map(({ name }) => name);
  const below = "value" in namespaces ? namespaces.value : [];
  return [
    ...(cutShort === undefined ? [] : [`${all - read} more not read: ${cutShort}`]),
    ...(unparsed.length === 0 ? [] : [`sealwatch does not understand the text of ${listed(unparsed)}`]),
    ...("why" in namespaces ? [`other namespaces are not known: ${namespaces.why}`] : []),
    ...(below.length === 0 ? [] : [`the policies of other namespaces are not read: ${listed(below)}`]),
  ];
}

function narrow({ name, hasSettings }: Policy, number: number, evidence: Evidence): readonly FixStep[] {
  const { namespace } = evidence.config;
  const options = `${namespace === undefined ? "" : `-namespace=${shellWord(namespace)} `}--`;
  const [target, path] = ["", "sys/policies/acl/"].map((folder) => `${options} ${shellWord(folder + plain(name))}`);
  const [binary, file] = [binaryOf(evidence), `policy-${number}.hcl`];
  const withSettings = `${binary} read -format=json ${path} | jq --rawfile text ${file} '${POLICY_SETTINGS} | .policy = $text' | ${binary} write ${path} -`;
  return [
    { text: "Save the policy:", command: `${binary} policy read ${target} > ${file}` },
    {
      text: "Replace that rule with the paths that its holders use, which the audit log shows, and write it back:",
      command: hasSettings ? withSettings : `${binary} policy write ${target} ${file}`,
    },
  ];
}
