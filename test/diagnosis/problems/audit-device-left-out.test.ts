import { expect, it } from "@jest/globals";
import { auditDeviceLeftOut } from "../../../src/diagnosis/problems/audit-device-left-out.ts";
import { found } from "../cluster-state.ts";

const devices = [
  { path: "file/", written: 90, missed: 0 },
  { path: "second/", written: undefined, missed: 80 },
];
const auditDevices = { leader: "vault-0", devices, failures: undefined, lost: undefined };

it("names the device to which a leader that responds writes nothing", () => {
  const auditing = { leader: "vault-0", answer: "answered" } as const;

  expect(found(auditDeviceLeftOut, { facts: { auditDevices, auditing } })).toEqual([["vault-0", "it is second/"]]);
});

it("is not reported while the leader waits: then the device blocks", () => {
  const auditing = { leader: "vault-0", answer: "late" } as const;

  expect(found(auditDeviceLeftOut, { facts: { auditDevices, auditing } })).toEqual([]);
});
