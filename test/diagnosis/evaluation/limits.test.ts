import { readFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import {
  FOLLOWER_LAG,
  SLOW_AUDIT_WRITE_MS,
  SLOW_REQUEST_MS,
  SLOW_WRITE_MS,
} from "../../../src/diagnosis/evaluation/limits.ts";

it.each([
  ["followerLagEntries", "followers", FOLLOWER_LAG.alert],
  ["requestLatencySeconds", "latency", SLOW_REQUEST_MS.alert / 1000],
  ["raftCommitSeconds", "latency", SLOW_WRITE_MS.alert / 1000],
  ["auditWriteSeconds", "latency", SLOW_AUDIT_WRITE_MS / 1000],
])("the rules' threshold %s is the one that the code uses", async (name, file, value) => {
  expect(await readFile(`alerts/${file}.rules.yaml`, "utf8")).toContain(` ${value} # threshold ${name}`);
});
