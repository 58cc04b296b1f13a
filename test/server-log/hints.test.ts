import { expect, it } from "@jest/globals";
import { hintFor } from "../../src/server-log/hints.ts";

const sealedAt = (path: string): string =>
  `URL: PUT https://other:8200/v1/${path} Code: 503. Errors: * Vault is sealed`;

it("does not blame the transit server for a raft peer that is sealed", () => {
  expect(hintFor(sealedAt("transit/encrypt/unseal"), [])).toContain("transit");
  expect(hintFor(sealedAt("sys/storage/raft/bootstrap/challenge"), [])).not.toContain("transit");
});

it.each([
  ["error loading configuration from /etc/vault.hcl: open /etc/vault.hcl: permission denied", "owner and mode"],
  ["error loading configuration from /etc/vault.hcl: At 3:1: illegal char", "configuration file"],
  ["expiration: error restoring leases: dial tcp: lookup db: no such host", "DNS"],
  ["expiration: error restoring leases: unexpected end of data", "lease"],
])("takes the hint of the innermost cause of %s", (text, word) => {
  expect(hintFor(text, [])).toContain(word);
});

it.each([
  ["core: failed to acquire lock: Unexpected response code: 403 (Permission denied)", "storage refuses"],
  ["storage migration check error: pq: password authentication failed for user", "storage refuses"],
  ["core: barrier reports a failure: ProvisionedThroughputExceededException", "storage limits"],
  ["core: error checking storage: dial tcp 10.0.0.1:8500: connect: connection refused", "reach its storage"],
  ["Error parsing Seal configuration: error fetching AWS KMS wrapping key: AccessDeniedException", "KMS refuses"],
  ["error parsing Seal configuration: Put https://bao:8200/v1/transit/encrypt/a: i/o timeout", "reach its KMS"],
  [
    "Error initializing listener: error loading TLS cert: open /tls/a.pem: no such file or directory",
    "file is missing",
  ],
])("advises from the service and the kind of failure in %s", (text, words) => {
  expect(hintFor(text, [])).toContain(words);
});

it.each([
  "storage.raft: failed to heartbeat to: dial tcp 10.0.0.1:8201: connect: connection refused",
  "secrets.database.database_1: failed to rotate: pq: password authentication failed for user",
  "core: something else: permission denied",
])("blames no service that the error does not name: %s", (text) => {
  expect(hintFor(text, [])).toBe("");
});
