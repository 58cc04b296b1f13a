import { describe, expect, it } from "@jest/globals";
import { readSnapshot } from "../../../src/backup/read-snapshot.ts";
import { inPieces, makeSnapshot, packSnapshot, realSnapshot, record, snapshotParts } from "../make-snapshot.ts";
import { createStateScanner } from "../../../src/backup/snapshot/state.ts";

const { signal } = new AbortController();
const read = async (file: Buffer) => await readSnapshot(inPieces(file, 4096), { signal });
const value = Buffer.from("ciphertext");

describe("the facts of a snapshot", () => {
  it("are those of a real one", async () => {
    expect(await read(realSnapshot("vault-1.21.4-awskms"))).toEqual({
      index: 54,
      term: 3,
      writtenAt: Date.parse("2026-12-26T10:48:50Z"),
      members: [{ id: "node-1", isVoter: true }],
      records: 48,
      leases: 4,
      seal: {
        type: "awskms",
        keyId: "arn:aws:kms:us-east-1:123456789012:key/0167026a-c991-43ec-92f3-23b2b6aee146",
        shares: 4,
        threshold: 2,
      },
      stateBytes: 21_162,
      bytes: expect.any(Number),
      sha256: "265ebfb5c5edbae41640de70a68c3935dbec68737e62fa6414fbc679d95f7d37",
    });
  });

  it.each([
    ["vault-2.0.1-transit", { type: "transit", keyId: "transit/v1" }],
    ["openbao-2.7.2-static", { type: "static", keyId: "key-2026" }],
    // It still holds the recovery key that the transit seal encrypted.
    ["vault-1.21.4-transit-to-shamir", { type: "shamir" }],
  ] as const)("name the seal and count the leases of %s", async (name, wanted) => {
    const { seal, leases } = await read(realSnapshot(name));
    expect({ seal, leases }).toEqual({ seal: { ...wanted, shares: 4, threshold: 2 }, leases: 4 });
  });

  it("distinguish voters from non-voters, and keep 64-bit numbers as far as they are exact", async () => {
    const members = [
      { id: "a", isVoter: true },
      { id: "b", isVoter: false },
    ];
    const wanted = { members, index: Number.MAX_SAFE_INTEGER, term: 2 ** 33, leases: 300 };
    expect(await read(makeSnapshot(wanted))).toMatchObject(wanted);
  });

  it("hold only short and printable text from the file", async () => {
    const members = [{ id: "a\u001B[2J\nb\u202E", isVoter: true }];
    const result = await read(makeSnapshot({ members, seal: { type: "transit", keyId: "k".repeat(5000) } }));
    expect(result.members).toEqual([{ id: "a?[2J?b?", isVoter: true }]);
    expect(result.seal).toEqual({ type: "transit", keyId: `${"k".repeat(255)}…` });
    expect((await read(makeSnapshot({ seal: { type: "<!channel>" } }))).seal).toBeUndefined();
  });

  it.each([
    ["is no records at all", Buffer.from("state of a cluster")],
    ["ends inside a record", record("sys/expire/id/a", value).subarray(0, -1)],
    ["ends inside a length", Buffer.concat([record("a", value), Buffer.of(0x80)])],
    ["has a record without a key", Buffer.concat([record("a", value), Buffer.of(0), record("b", value)])],
    ["has an endless length", Buffer.alloc(200, 0xff)],
  ])("lack records, leases and seal if a whole state %s", async (_what, state) => {
    const result = await read(packSnapshot(snapshotParts(state)));
    expect(Object.keys(result).toSorted()).toEqual(["bytes", "index", "sha256", "stateBytes", "term"]);
  });

  it.each([1, 2, 129, 65_536, 2 ** 21])("are the same if the state comes in pieces of %d bytes", (bytes) => {
    const state = Buffer.concat([
      record("core/seal-config", Buffer.from('{"type":"shamir","secret_shares":5,"secret_threshold":3}')),
      record("logical/kv/sys/expire/id/no-lease", Buffer.alloc(300_000)),
      record("namespaces/abc/sys/expire/id/a", value),
      record("sys/expire/id/a", Buffer.alloc(300_000)),
      record("sys/expire/token/no-lease", value),
    ]);
    const walk = createStateScanner();
    for (let at = 0; at < state.length; at += bytes) walk.push(state.subarray(at, at + bytes));
    expect(walk.end()).toEqual({ records: 5, leases: 2, seal: { type: "shamir", shares: 5, threshold: 3 } });
  });
});
