/* What tools put before each line of a server's output. `n` numbers the lines, so that times and process ids differ. */
import { T0 } from "./samples.ts";

export type Prefix = (n: number) => string;

const iso = (n: number): string => new Date(T0 + n).toISOString();
const clock = (n: number): string => iso(n).slice(11, 19);
const pid = (n: number): number => 990 + n;

/** These prefixes are recognised even in a log in which no line begins in a known format. */
export const COMMON_PREFIXES = {
  "docker logs -t": (n) => `${iso(n).replace("Z", "000001Z")} `,
  journalctl: (n) => `Nov ${n < 9 ? " 9" : "10"} ${clock(n)} vault-0 vault[${pid(n)}]: `,
  "journalctl --no-hostname": (n) => `Nov 22 ${clock(n)} vault[${pid(n)}]: `,
  "journalctl -o short-full": (n) => `Sun 2026-11-22 ${clock(n)} CEST vault-0 vault[${pid(n)}]: `,
  "journalctl -o with-unit": (n) => `Sun 2026-11-22 ${clock(n)} UTC vault-0 vault.service[${pid(n)}]: `,
  "journalctl -o short-iso": (n) => `${iso(n).slice(0, 19)}+0000 vault-0 bao[${pid(n)}]: `,
  "journalctl -o short-unix": (n) => `${T0 / 1000}.${100_000 + n} vault-0 vault[${pid(n)}]: `,
  "journalctl -o short-monotonic": (n) => `[${String(9995 + n).padStart(5)}.000001] vault-0 vault[${pid(n)}]: `,
  "journalctl in French": (n) => `${n < 9 ? "févr." : "mars"} 28 ${clock(n)} vault-0 vault[${pid(n)}]: `,
  "journalctl in Japanese": (n) => `11月 22 ${clock(n)} vault-0 vault[${pid(n)}]: `,
  "syslog with a priority": (n) => `<30>Nov 22 ${clock(n)} vault-0 vault: `,
  "docker compose logs": () => "vault-1  | ",
  "docker compose logs -t, in color": (n) => `\u001B[36mvault-1  | \u001B[0m${iso(n)} `,
  "kubectl logs --prefix": () => "[pod/vault-0/vault] ",
  "kubectl logs --prefix --timestamps": (n) => `[pod/vault-0/vault] ${iso(n)} `,
} as const satisfies Readonly<Record<string, Prefix>>;

export const PREFIXES: Readonly<Record<string, Prefix>> = {
  ...COMMON_PREFIXES,
  "RFC 5424": (n) => `<30>1 ${iso(n)} vault-0 vault ${pid(n)} - [meta sequenceId="${n}"] \uFEFF`,
  stern: () => "vault vault-0 vault ",
  "grep -n": (n) => `server.log:${n}:`,
  "cat -n": (n) => `${String(n).padStart(6)}\t`,
  s6: (n) => `@4000000069211a${(200 + n).toString(16)} `,
  "a label in braces": () => "{job=vault} ",
  "a label like a level": (n) => `${iso(n)} [VAULT] `,
};

/** Without `times`, the lines are a millisecond apart. */
export function withPrefix(prefix: Prefix, lines: readonly string[], times: readonly number[] = []): readonly string[] {
  return lines.map((line, n) => prefix(n < times.length ? times[n] - T0 : n) + line);
}
