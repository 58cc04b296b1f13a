import { readFileSync } from "node:fs";
import { DatabaseSync } from "node:sqlite";
import { describe, expect, it } from "@jest/globals";
import { createStoredMemory, readMemory, writeMemory } from "../../src/diagnosis/stored-memory.ts";
import { silentLogger as logger } from "../../src/lib/logger.ts";
import { buildName } from "../../src/lib/package/files.ts";
import { openSqliteStore } from "../../src/runs/store/sqlite/open.ts";
import { createManualTime } from "../runs/runner/manual-time.ts";
import { temporaryFiles } from "../runs/store/sqlite/temporary-file.ts";
import { evaluateSketch } from "./cluster-state.ts";

const temporaryFile = temporaryFiles();
const QUORUM_LOST_AT = 1_798_760_359_532;

function openReleasedStore() {
  const path = temporaryFile();
  const sqlite = new DatabaseSync(path);
  sqlite.exec(readFileSync(new URL("../runs/store/sqlite/schema-9.sql", import.meta.url), "utf8"));
  sqlite.close();
  const { diagnoses, close } = openSqliteStore({ path });
  return { diagnoses, [Symbol.asyncDispose]: close };
}

describe("the diagnosis memory of release 1.1.0", () => {
  it("keeps the raft members and the start of an outage across the upgrade", async () => {
    await using store = openReleasedStore();
    const { timers } = createManualTime();
    const memory = createStoredMemory({ store: store.diagnoses, version: buildName(), timers, logger });
    await memory.recall();
    const before = await memory.load("prod");

    const nodes = {
      "vault-0": { state: "standby", leader: { leaderAddress: "" } },
      "vault-1": "closed",
      "vault-2": "closed",
    } as const;
    const { problems, topology } = evaluateSketch({ nodes, last: before.last, at: before.at + 5000 }, { before });

    expect(problems[0]).toMatchObject({ name: "majority-lost", since: QUORUM_LOST_AT });
    expect(topology).toMatchObject({ isAssumed: false, needed: 2 });
  });

  it("has the field names that this version reads and writes", async () => {
    await using store = openReleasedStore();
    const [{ memory: text }] = await store.diagnoses.list();
    const stored = JSON.parse(text) as { version: string };
    const memory = readMemory(text, stored.version);

    const [balancer] = memory.last.balancers.value;
    expect([balancer.membership, balancer.status.state]).toEqual(["unsaid", "standby"]);
    expect(JSON.parse(writeMemory(memory, stored.version))).toEqual(stored);
  });
});
