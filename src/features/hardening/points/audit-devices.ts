import type { AuditDevice } from "../../../vault/endpoints/audit.ts";
import { bad, counted, good, unknown, type HardeningPoint, type FixStep } from "../point.ts";

/** The server refuses every request that no device can log, so a single device is a single point of failure. */
const WANTED = 2;

export const auditDevices: HardeningPoint = {
  name: "audit-devices",
  evaluate: ({ auditDevices: devices, product }) => {
    if ("why" in devices) return unknown(devices.why);
    const effective = devices.value.filter((device) => whyNotCounted(device) === undefined);
    const names = devices.value.map((device) => `${device.path} (${whyNotCounted(device) ?? device.type})`);
    const count = `${counted(effective.length, "device logs", "devices log")} every request`;
    const seen = names.length === 0 ? "there is no audit device" : `${count}: ${names.join(", ")}`;
    if (effective.length >= WANTED) return good(seen);
    const missing = freeNumbers(devices.value).slice(0, WANTED - effective.length);
    return bad(seen, product === "openbao" ? declare(missing) : missing.map(enable));
  },
};

function whyNotCounted({ isPartial, isDiscarded }: AuditDevice): string | undefined {
  if (isDiscarded === true) return "discards its lines";
  return isPartial === true ? "gets only some requests" : undefined;
}

/** Numbers for which `audit-N/` is not taken. */
function freeNumbers(devices: readonly AuditDevice[]): readonly number[] {
  const numbers = Array.from({ length: devices.length + WANTED }, (_, index) => index + 1);
  return numbers.filter((number) => devices.every(({ path }) => path !== `audit-${number}/`));
}

const WHERE = "a file that every node can write, on another disk than any other device's, or stdout";

function enable(number: number): FixStep {
  return {
    text: `Set AUDIT_FILE_${number} to ${WHERE}:`,
    command: `vault audit enable -path=audit-${number} file file_path="\${AUDIT_FILE_${number}:?}"`,
  };
}

export const RELOAD: FixStep = {
  text: "Have each node read its configuration again:",
  command: 'kill -HUP "${SERVER_PID:?}"',
};

/** OpenBao refuses to enable a device through its API. */
function declare(numbers: readonly number[]): readonly FixStep[] {
  return [
    ...numbers.map((number) => ({
      text: `Add this to every node's configuration, the same everywhere, with ${WHERE}:`,
      config: `audit "file" "audit-${number}" {\n  options {\n    file_path = "<AUDIT_FILE_${number}>"\n  }\n}`,
    })),
    RELOAD,
  ];
}
