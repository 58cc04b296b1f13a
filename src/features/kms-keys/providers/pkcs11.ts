import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { errorCode, FailureError, type FailureReason } from "../../../lib/failure.ts";
import type { Key, KeyDescription } from "../key.ts";

type Pkcs11KeyOptions = {
  readonly name: string;
  readonly library: string;
  readonly tokenLabel: string;
  /** Of an object that the token shows without a login. */
  readonly keyLabel?: string | undefined;
  /** OpenSC's `pkcs11-tool`. */
  readonly program: string;
  readonly environment?: Readonly<Record<string, string>> | undefined;
};

/**
 * A token of an HSM, as OpenSC's tool lists it. It NEVER LOGS IN: a few wrong PINs lock the nodes out or erase the
 * token, and no replica, restart or terminal knows what the others have tried. In a process of its own, a vendor's
 * library cannot crash or block sealwatch.
 */
export function createPkcs11Key(options: Pkcs11KeyOptions): Key {
  const { name, tokenLabel, keyLabel } = options;
  return {
    name,
    provider: "pkcs11",
    id: keyLabel === undefined ? tokenLabel : `${tokenLabel}/${keyLabel}`,
    describe: async (signal) => await describeKey(options, signal),
  };
}

async function describeKey(options: Pkcs11KeyOptions, signal: AbortSignal): Promise<KeyDescription> {
  const { tokenLabel, keyLabel } = options;
  const slots = entriesOf(await run(options, ["--list-token-slots"], signal));
  // The tool's own --token-label would also take a label that only begins so.
  const token = slots.find((entry) => fieldOf(entry, "token label") === tokenLabel);
  const slot = /^Slot \d+ \((0x[\da-f]+)\)/u.exec(token ?? "")?.[1];
  if (token === undefined || slot === undefined)
    throw cannotRead(options, "unreachable", "no slot holds it; check pkcs11.tokenLabel, the HSM and the way to it");
  const flags = fieldOf(token, "token flags")?.split(", ") ?? [];
  const remarks = PIN_REMARKS.flatMap(([flag, remark]) => (flags.includes(flag) ? [remark] : []));
  if (flags.includes("user PIN locked")) return { state: "unavailable", deletionAt: undefined, remarks };
  if (keyLabel === undefined) {
    const seen = "its token is present, but the key is not looked for without a login";
    return { state: "unknown", deletionAt: undefined, remarks: [seen, ...remarks] };
  }
  const objects = entriesOf(await run(options, ["--slot", slot, "--list-objects"], signal));
  const key = objects.find((entry) => /^\w+ Key Object/u.test(entry) && fieldOf(entry, "label") === keyLabel);
  if (key === undefined) {
    const advice =
      "if the key is only shown after a login, leave pkcs11.keyLabel out, and else do not restart any node";
    throw cannotRead(options, "not-found", `it shows no key ${keyLabel}; ${advice}`);
  }
  const seen = key.startsWith("Public") ? ["only its public half was seen"] : [];
  return { state: "enabled", deletionAt: undefined, remarks: [...seen, ...remarks] };
}

const PIN_REMARKS = [
  ["user PIN locked", "the token's user PIN is locked, so no node can log in"],
  [
    "final user PIN try",
    "one more wrong PIN locks the token: do not restart any node until its PIN is known to be right",
  ],
  ["user PIN count low", "a wrong PIN was given since the last login"],
] as const;

/** An entry is a line and the indented lines below it. */
function entriesOf(output: string): readonly string[] {
  return output.split(/\n(?=\S)/u);
}

function fieldOf(entry: string, name: string): string | undefined {
  return new RegExp(`^ +${name} *: *(.*?) *$`, "mu").exec(entry)?.[1];
}

/** sealwatch's own environment holds tokens, so NONE OF IT is passed on. */
async function run(options: Pkcs11KeyOptions, args: readonly string[], signal: AbortSignal): Promise<string> {
  const { program, library, environment } = options;
  const running = promisify(execFile)(program, ["--module", library, ...args], {
    env: { ...environment },
    signal,
  });
  const kill = (): void => void running.child.kill("SIGKILL");
  // A library that hangs may ignore the SIGTERM of an abort.
  signal.addEventListener("abort", kill, { once: true });
  running.child.stdin?.end();
  try {
    return (await running).stdout;
  } catch (error) {
    throw cannotRead(options, ...explain(error, options));
  } finally {
    signal.removeEventListener("abort", kill);
  }
}

/** Keeps only the standard's name of the error: a vendor's library may print anything. */
function explain(error: unknown, { program, library }: Pkcs11KeyOptions): readonly [FailureReason, string] {
  const code = errorCode(error);
  if (code === "ABORT_ERR") return ["timeout", "the HSM did not answer in time; check it and the way to it"];
  if (code === "ENOENT" || code === "EACCES")
    return ["refused", `${program} cannot be run (${code}); install OpenSC, or correct pkcs11.program`];
  const { stderr = "" } = error as { readonly stderr?: string };
  if (stderr.includes("Failed to load pkcs11 module"))
    return ["refused", `${library} cannot be loaded; correct pkcs11.library`];
  const said = /\bCKR_[A-Z_]{1,40}\b/u.exec(stderr)?.[0] ?? "no slot";
  return ["unreachable", `the library failed (${said}); check pkcs11.environment, the HSM and the way to it`];
}

function cannotRead({ tokenLabel }: Pkcs11KeyOptions, reason: FailureReason, why: string): FailureError {
  const retryable = reason === "unreachable" || reason === "timeout";
  return new FailureError({ reason, retryable, message: `cannot read the PKCS#11 token ${tokenLabel}: ${why}` });
}
