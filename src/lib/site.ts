export const SERVER_COMMANDS = ["start", "stop", "restart", "install", "verify"] as const;
export type ServerCommand = (typeof SERVER_COMMANDS)[number];

/** A team's settings for manual work on one cluster. */
export type Site = {
  readonly commands?:
    { readonly [name in Exclude<ServerCommand, "verify">]?: readonly string[] | undefined } | undefined;
  readonly keyHolders?: readonly string[] | undefined;
};

/** Undefined if nothing is configured. */
export function siteOf({ commands, keyHolders }: Site = {}): Site | undefined {
  return commands === undefined && keyHolders === undefined
    ? undefined
    : { ...(commands && { commands }), ...(keyHolders && { keyHolders }) };
}

export type CommandLines = Readonly<Record<ServerCommand, readonly string[]>>;

const PACKAGES = {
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
    // The last character distinguishes 1.2.3 from 1.2.30 and 1.2.3+ent. A team's own `install` has no file to check.
    verify: commands.install === undefined ? [`./${binary} version | grep 'v{version}[ ,]'`] : [],
  };
}

/** `{node}`, but not the shell's `${node}`, curl's `%{time}` or a template's `{{node}}`. */
export const PLACEHOLDER = /(?<![$%{])\{([A-Za-z]+)\}/gu;

/** Means the same to every shell, between any quotes or none. */
const INERT = /^\w[\w+.:@-]*$/u;

/**
 * Gives the lines for each node, or once if they name none. SAFETY: a placeholder may stand between quotes or behind
 * `ssh`, where quoting protects nothing, so any other value than an inert one is left to the reader as `NODE`.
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
