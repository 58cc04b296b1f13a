const RECORDS_AT_ONCE = 100;

type Shape = { readonly product?: string; readonly callers?: number; readonly at?: number };

/** So many bytes of records. */
export function* auditLog(bytes: number, shape: Shape = {}): Generator<string> {
  for (let first = 0, written = 0; written < bytes; first += RECORDS_AT_ONCE) {
    const text = Array.from({ length: RECORDS_AT_ONCE }, (_, index) => recordsOf(first + index, shape)).join("");
    written += text.length;
    yield text;
  }
}

const hash = (kind: string, index: number): string => `hmac-sha256:${kind}${String(index).padStart(63, "0")}`;
const uuid = (index: number): string => `00000000-0000-0000-0000-${String(index).padStart(12, "0")}`;

/** Without digits, which a summary could take for an id and leave out. */
const word = (index: number): string => String(index).replaceAll(/\d/gu, (digit) => "ghijklmnop".charAt(Number(digit)));

/**
 * A KV read by an AppRole, with the fields that Vault 1.21 and OpenBao 2.7 write. Each caller has five paths. One
 * response in a thousand lists 2000 names.
 */
export function recordsOf(
  index: number,
  { product = "openbao", callers = 2000, at = Date.UTC(2026, 0, 1) + index }: Shape,
): string {
  const caller = index % callers;
  const name = `app-${word(caller)}`;
  const time = new Date(at).toISOString().replace("Z", "000001Z");
  const [client_token, accessor, entity_id, policies] = [
    hash("b", caller),
    hash("a", caller),
    uuid(caller),
    [name, "default"],
  ];
  const policy_results = { allowed: true, granting_policies: [{ name, namespace_id: "root", type: "acl" }] };
  const rights = { policies, token_policies: policies, policy_results, metadata: { role_name: name }, entity_id };
  const life = { token_type: "service", token_ttl: 86_400, token_issue_time: "2026-01-01T00:00:00Z" };
  const auth = { client_token, accessor, display_name: "approle", ...rights, ...life };
  const mount = (mount_accessor?: string) => ({
    mount_point: "secret/",
    mount_type: "kv",
    mount_accessor,
    mount_running_version: "v0.25.0+builtin",
    mount_class: "secret",
  });
  const head = { id: uuid(index), client_id: entity_id, operation: "read" };
  const path = `secret/data/${name}/${word(Math.floor(index / callers) % 5)}`;
  const who = { client_token, client_token_accessor: accessor, namespace: { id: "root" } };
  const rest = { ...who, path, remote_address: "192.0.2.1", remote_port: 30_000 + (index % 30_000) };
  const metadata = { created_time: hash("d", 0), deletion_time: hash("e", 0), destroyed: false, version: 1 };
  const data =
    index % 1000 === 0
      ? { keys: Array.from({ length: 2000 }, (_, each) => hash("c", each)) }
      : { data: { password: hash("c", index) }, metadata };
  const routed = mount("kv_5c41eef4");
  return [
    { time, type: "request", auth, request: { ...head, ...mount(), ...rest } },
    { time, type: "response", auth, request: { ...head, ...routed, ...rest }, response: { ...routed, data } },
  ]
    .map((record) => `${JSON.stringify(record, product === "vault" ? sortKeys : undefined)}\n`)
    .join("");
}

function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([left], [right]) => (left < right ? -1 : 1)));
}
