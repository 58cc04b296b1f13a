import type { HostCallNames } from "./host-calls.ts";
import type { OperatorFacts } from "./kubernetes-operators.ts";

type ServerCommand = "start" | "stop" | "restart" | "install" | "verify" | "log";

/** A team's settings for manual work on one cluster. */
export type Site = {
  readonly commands?:
    { readonly [name in Exclude<ServerCommand, "verify">]?: readonly string[] | undefined } | undefined;
  readonly calls?: HostCallNames | undefined;
  readonly keyHolders?: readonly string[] | undefined;
  readonly raftPath?: string | undefined;
  readonly placement?: Placement | undefined;
};

export type NodeLocation = { readonly name: string; readonly address: string; readonly pod?: string | undefined };

type StatefulSetLocation = { readonly namespace: string; readonly statefulSet: string; readonly dataVolume: string };

/** Where the nodes run. */
type Placement = {
  readonly nodes: readonly NodeLocation[];
  /** The name of the only configured address, unless that is known to be a node's own. */
  readonly balancer?: string;
  readonly kubernetes?: StatefulSetLocation & OperatorFacts;
};

/** What a placement is built from. A cluster's configuration has this shape. */
type PlacementSource = {
  readonly nodes: readonly NodeLocation[];
  readonly entry?: { readonly name: string; readonly kind: string } | undefined;
  readonly kubernetes?: (StatefulSetLocation & { readonly pods?: ReadonlyMap<string, string> }) | undefined;
};

/** Copies only what commands need, because a run stores the result. Undefined if there is nothing to copy. */
export function siteOf(
  { commands, calls, keyHolders, raftPath, readOnly }: Site & { readonly readOnly?: boolean | undefined } = {},
  source?: PlacementSource,
): Site | undefined {
  const site = {
    ...(commands && { commands }),
    ...(calls && readOnly !== true && { calls }),
    ...(keyHolders && { keyHolders }),
    ...(raftPath && { raftPath }),
    ...(source && { placement: placementOf(source) }),
  };
  return Object.keys(site).length === 0 ? undefined : site;
}

/** Adds what was read from the StatefulSet. A site without a StatefulSet is returned unchanged. */
export function withOperator(site: Site | undefined, facts: OperatorFacts): Site | undefined {
  if (site?.placement?.kubernetes === undefined) return site;
  return { ...site, placement: { ...site.placement, kubernetes: { ...site.placement.kubernetes, ...facts } } };
}

function placementOf({ nodes, entry, kubernetes: set }: PlacementSource): Placement {
  return {
    nodes: nodes.map(({ name, address, pod = set?.pods?.get(name) }) => ({ name, address, ...(pod && { pod }) })),
    ...(entry && entry.kind !== "node" && { balancer: entry.name }),
    ...(set && { kubernetes: { namespace: set.namespace, statefulSet: set.statefulSet, dataVolume: set.dataVolume } }),
  };
}

type CommandLines = Readonly<Record<ServerCommand, readonly string[]>>;

export const PACKAGES = {
  vault: {
    binary: "vault",
    service: "vault",
    install: ["install -m 0755 ./vault /usr/bin/", "setcap cap_ipc_lock=+ep /usr/bin/vault"],
  },
  // OpenBao does not use mlock.
  openbao: { binary: "bao", service: "openbao", install: ["install -m 0755 ./bao /usr/bin/"] },
  either: { binary: "<program>", service: "<service>", install: ["install -m 0755 ./<program> /usr/bin/"] },
} as const;

/** The team's commands, or else those of the product's own packages. `either` is for a runbook's page. */
export function commandLines(product: keyof typeof PACKAGES, { commands = {} }: Site = {}): CommandLines {
  const { binary, service, install } = PACKAGES[product];
  return {
    start: commands.start ?? [`systemctl start ${service}`],
    stop: commands.stop ?? [`systemctl stop ${service}`],
    restart:
      commands.restart ??
      (commands.stop && commands.start ? [...commands.stop, ...commands.start] : [`systemctl restart ${service}`]),
    install: commands.install ?? install,
    log: commands.log ?? [`journalctl -u ${service} -n 200`],
    // The last character distinguishes 1.2.3 from 1.2.30 and 1.2.3+ent. A team's own `install` has no file to check.
    verify: commands.install === undefined ? [`./${binary} version | grep 'v{version}[ ,]'`] : [],
  };
}

/** `{node}`, but not the shell's `${node}`, curl's `%{time}` or a template's `{{node}}`. */
export const PLACEHOLDER = /(?<![$%{])\{([A-Za-z]+)\}/gu;

/** A value that means the same to every shell, with any quotes or without them. */
const INERT = /^\w[\w+.:@-]*$/u;

/**
 * Fills in the lines for each node, or once if they name no node. SAFETY: a placeholder may stand between quotes or
 * after `ssh`, where quoting gives no protection. So a value that does not match `INERT` is not filled in, and the
 * reader sees `NODE` or `VERSION` instead.
 */
export function fillCommand(lines: readonly string[], nodes: readonly string[], version = ""): string {
  const filled = (nodes.length === 0 ? [""] : nodes).map((node) =>
    lines.join("\n").replaceAll(PLACEHOLDER, (_whole, name: string) => {
      const value = name === "node" ? node : version;
      return INERT.test(value) ? value : name.toUpperCase();
    }),
  );
  return [...new Set(filled)].join("\n");
}

export function needsKeyHolders(commands: readonly string[]): boolean {
  return commands.some((command) => /\boperator (?:unseal|generate-root|rekey)\b/u.test(command));
}

/** Names the key holders under an instruction, unless it names them itself. */
export function withKeyHolders(text: string, holders: string): string {
  return text.includes(holders) ? text : `${text}\nKey holders: ${holders}.`;
}
