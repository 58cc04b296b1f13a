import assert from "node:assert/strict";
import { createRecordReader } from "../../../../src/audit-log/read-records.ts";
import { cri, dockerJournal, dockerJson, fileOf, fluentBit, journal } from "../../../audit-log/ship-log.ts";
import { fuzzerOf } from "../fuzz.ts";
import { mutateBytes, mutateJson, mutateText } from "../mutate.ts";

const recordOf = (name: string) => ({
  time: "2026-01-01T00:00:00Z",
  type: "response",
  auth: { accessor: "hmac-sha256:00", display_name: name, policies: ["default"], metadata: { role: "ci" } },
  request: {
    id: name,
    operation: "update",
    namespace: { id: "root" },
    path: "secret/küche",
    client_token_accessor: "hmac-sha256:00",
    remote_address: "10.0.0.1",
  },
  response: { mount_type: "kv", auth: { accessor: "hmac-sha256:01" } },
});
const MAX_BYTES = 1_000_000;
const GOOD = JSON.stringify(recordOf("untouched"));
const DICTIONARY = ["{", "}", "[", "]", ",", ":", "log", "MESSAGE", " P ", " F ", "\\u0000", "request"];
const WRAPPERS: readonly ((line: string) => readonly (string | Buffer)[])[] = [
  (line) => [line],
  (line) => [`Jan  1 00:00:00 vault-0 vault[1]: ${line}`],
  (line) => cri(line, "stdout", 100),
  dockerJson,
  dockerJournal,
  journal,
  fluentBit,
];

/** A damaged line gives a record with fields of the right types, or is counted. It does not hide the good line after it. */
export const auditLog = fuzzerOf({
  make: (dice) => {
    const wrap = dice.pick(WRAPPERS);
    const line = dice.chance(0.5)
      ? JSON.stringify(mutateJson(dice, recordOf("damaged"), DICTIONARY))
      : mutateText(dice, JSON.stringify(recordOf("damaged")), DICTIONARY);
    const shipped = fileOf(wrap(line));
    // If a line over the limit loses its last part, the reader counts the next line as that part, and as unreadable.
    const damaged = dice.chance(0.3) && line.length < MAX_BYTES ? mutateBytes(dice, shipped) : shipped;
    return Buffer.concat([fileOf(wrap(GOOD)), damaged, Buffer.from("\n"), fileOf(wrap(GOOD))]).toString("latin1");
  },
  read: (file) => {
    const names: string[] = [];
    const reader = createRecordReader({
      maxBytes: MAX_BYTES,
      onRecord: ({ at, path, actor }) => {
        assert.ok(Number.isFinite(at) && typeof path === "string", "a record lacks its time or path");
        names.push(actor.displayName);
      },
    });
    const splitter = reader.open("audit.log");
    splitter.push(Buffer.from(file, "latin1"));
    splitter.end();
    const { unreadable } = reader.end();
    assert.equal(names.filter((name) => name === "untouched").length, 2, "a good line was lost");
    return unreadable === 0;
  },
});
