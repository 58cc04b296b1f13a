const TOKENS = 2000;
const RECORDS_AT_ONCE = 100;

/**
 * So many bytes of records, as OpenBao 2.7.2 writes them for reads of a KV engine. One response in a thousand lists
 * 2000 names.
 */
export function* auditLog(bytes: number): Generator<string> {
  for (let first = 0, written = 0; written < bytes; first += RECORDS_AT_ONCE) {
    const text = Array.from({ length: RECORDS_AT_ONCE }, (_, index) => recordsOf(first + index)).join("");
    written += text.length;
    yield text;
  }
}

const hash = (kind: string, index: number): string => `hmac-sha256:${kind}${String(index).padStart(63, "0")}`;

function recordsOf(index: number): string {
  const token = index % TOKENS;
  const time = new Date(Date.UTC(2026, 0, 1) + index).toISOString();
  const named = { accessor: hash("a", token), display_name: `token-app-${token}`, policies: ["app", "default"] };
  const auth = { client_token: hash("b", token), ...named, token_type: "service", token_ttl: 3600 };
  const mount = { mount_point: "secret/", mount_type: "kv", mount_accessor: "kv_5c41eef4", mount_class: "secret" };
  const who = { client_token: hash("b", token), client_token_accessor: hash("a", token), remote_address: "192.0.2.1" };
  const path = `secret/data/app-${token}/${index % 50}`;
  const request = {
    id: `00000000-0000-0000-0000-${String(index).padStart(12, "0")}`,
    operation: "read",
    ...mount,
    ...who,
    path,
  };
  const names = index % 1000 === 0 ? Array.from({ length: 2000 }, (_, each) => hash("c", each)) : [hash("c", index)];
  const response = { ...mount, data: { keys: names } };
  return [
    { time, type: "request", auth, request },
    { time, type: "response", auth, request, response },
  ]
    .map((record) => `${JSON.stringify(record)}\n`)
    .join("");
}
