import { expect, it } from "@jest/globals";
import type { AuditingStatus } from "../../../src/diagnosis/facts/audit.ts";
import { auditDeviceBlocks } from "../../../src/diagnosis/problems/audit-device-blocks.ts";
import { found, NOW } from "../cluster-state.ts";

const withAuditResult = (answer: AuditingStatus["answer"]) => ({ facts: { auditing: { leader: "vault-0", answer } } });

it.each([
  { answer: "waits", there: true },
  { answer: "late", there: true },
  { answer: "never", there: true },
  { answer: "answered", there: false },
  { answer: "slow", there: false },
  { answer: "refused", there: false },
] as const)("is reported when an audited read is $answer: $there", ({ answer, there }) => {
  expect(found(auditDeviceBlocks, withAuditResult(answer))).toEqual(there ? [["vault-0"]] : []);
});

it("names the device that stood still when its counters were last reported", () => {
  const devices = [
    { path: "file/", written: 90, missed: 0 },
    { path: "pipe/", written: 40, missed: 3 },
  ];
  const value = { leader: "vault-0", devices, failures: undefined, lost: undefined };

  expect(found(auditDeviceBlocks, { ...withAuditResult("late"), last: { auditDevices: { value, at: NOW } } })).toEqual([
    ["vault-0", "it is pipe/"],
  ]);
});
