import { describe } from "@jest/globals";
import { createMemoryStore } from "../../../src/runs/store/sqlite/open.ts";
import { runStoreContract } from "../../support/contracts/run-store.contract.ts";
import { clusterLocksContract } from "./cluster-locks.contract.ts";
import { inboxContract } from "./inbox.contract.ts";
import { outboxContract } from "./outbox.contract.ts";
import { sideStoresContract } from "./side-stores.contract.ts";
import { timedLockContract } from "./timed-lock.contract.ts";

describe("the memory store", () => {
  runStoreContract(() => createMemoryStore());
  sideStoresContract((machine) => createMemoryStore({ machine }));
  clusterLocksContract(() => createMemoryStore());
  timedLockContract(() => createMemoryStore());
  outboxContract(() => createMemoryStore());
  inboxContract(() => createMemoryStore());
});
