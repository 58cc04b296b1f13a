/** Policies that both products accept, each with the verdict on it. Every broad one allows something on `sys/rotate`. */
export const POLICIES: readonly (readonly [what: string, state: "good" | "bad", source: string])[] = [
  ["a bare star", "bad", 'path "*" { capabilities = ["create", "update",] }'],
  ["a star that only reads, but every secret", "bad", 'path "*" { capabilities = ["read"] }'],
  ["sudo on all of sys", "bad", 'path "sys/*" {\r\n  capabilities = ["read", "sudo"]\r\n}\r\n'],
  ["a plus for the mount", "bad", 'path "+/*" { capabilities = ["delete"] }'],
  ["a beginning of sys", "bad", 'path "s*" { capabilities = ["update"] }'],
  ["a leading slash and the old style", "bad", 'path "/*" { policy = "write" }'],
  ["an escaped star", "bad", String.raw`path "\x2a" { capabilities = ["update"] }`],
  ["JSON", "bad", '{"path": {"a": {"capabilities": ["read"]}, "sys/*": {"capabilities": ["update"]}}}'],
  ["JSON with a list", "bad", '{"path": [{"*": {"capabilities": ["update"]}}]}'],
  [
    "a star after a here-document and parameters",
    "bad",
    'path "a/{{identity.entity.id}}/*" {\n capabilities = ["update"]\n allowed_parameters = { "*" = [] }\n comment = <<EOT\n" } /*\nEOT\n}\npath "*" { capabilities = ["update"] } # */',
  ],
  ["a star within one mount", "good", 'path "secret/app/*" { capabilities = ["create", "update", "sudo"] }'],
  ["reading all of sys", "good", 'path "sys/*" { capabilities = ["read", "list"] }'],
  ["a deny", "good", 'path "*" { capabilities = ["update", "deny"] }'],
  ["a later deny", "good", 'path "*" { capabilities = ["update"] }\npath "*" { policy = "deny" }'],
  [
    "stars in comments",
    "good",
    '# path "*" { policy = "sudo" }\n// path "*" { policy = "sudo" }\n/*\npath "*" { policy = "sudo" }\n*/\npath "a#b" { policy = "read" }',
  ],
];
