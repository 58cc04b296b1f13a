import { z } from "zod";
import { FailureError } from "../../lib/failure.ts";
import { trimSlashes } from "../../lib/slashes.ts";
import type { PolicyRule } from "../../vocabulary/vault-policy.ts";
import { auditDeviceRemoval, declaredAuditDevices, sysAudit, type AuditDevice } from "../../vault/endpoints/audit.ts";
import { tokenLookupSelf } from "../../vault/endpoints/tokens.ts";
import type { VaultNode } from "../../vault/node.ts";
import { defineAction, type ActionContext, type Precondition, type Probe } from "../action.ts";
import { AUDIT_WRITES_MS, AUDIT_WRITES_POLICY, readAuditWrites, type AuditWrites } from "../shared/audit.ts";
import { AUDITED_CALL_MS, auditedCall, orUnknown, refusedCall } from "../shared/calls.ts";
import { cliCommand } from "../shared/manual-command.ts";
import { readActive, readActivePreconditions, readPermittedUnlessTimeout } from "../shared/preconditions.ts";
import { readReplicationLinks } from "../shared/replication.ts";

const NAME = "vault.audit-disable";

/** A path as in `sys/audit`, with or without the trailing slash. */
const Device = z.string().regex(/^[\w-]+(?:\/[\w-]+)*\/?$/u, "the path of an audit device, like file/");

/**
 * Vault serves a request only if at least one audit device has logged it, and STOPS SERVING if none can. So this never
 * disables the last device whose counter grows. The counter of a device with a full disk grows too, so the approvers
 * must check the logs themselves. On HashiCorp Vault this works while the device blocks, at 20 s per request.
 */
export const auditDisable = defineAction({
  name: NAME,
  summary: "Disable an audit device while another works",
  danger: "destructive",
  effect: "once",
  input: z.strictObject({
    device: Device.describe("The device's path as in `sys/audit`, with or without the trailing slash: `file/`."),
  }),
  output: z.object({
    disabled: z.string().describe("The path of the device that was disabled, without the trailing slash."),
  }),
  policy: [...AUDIT_WRITES_POLICY, { path: "sys/config/state/sanitized", capabilities: ["read"] }],
  grants: [{ path: "sys/audit/*", capabilities: ["delete", "sudo"] }],
  explain: ({ device }) => ({
    call: `DELETE sys/audit/${trimSlashes(device)} on the active node`,
    cost: `EVIDENCE IS LOST: nothing is written to ${device} any more, and its HMAC salt is gone, so its log can never again be matched with a token, an accessor or a secret.`,
    proof: `sys/audit does not list ${device}.`,
  }),
  preconditions: async (context, { device }) =>
    await readActivePreconditions(context, async (active) => await readFacts(context, active, device)),
  perform: async (context, { device }) => {
    const active = await readActive(context);
    const devices = await active.read(sysAudit, await auditedCall(context));
    if (!devices.some(isCalled(device)))
      throw refusedCall(`cannot disable ${device}: there is no such audit device; list them again`);
    if (devices.length < 2)
      throw refusedCall(`cannot disable ${device}: it is the only audit device; enable another first`);
    const [unshared] = await readSharedFacts(context, device, devices);
    if (unshared !== undefined) throw refusedCall(`cannot disable ${device}: ${unshared.text}`);
    await active.change(
      auditDeviceRemoval(trimSlashes(device)),
      await auditedCall(context, { signal: context.signal }),
    );
    return { disabled: trimSlashes(device) };
  },
  manualCommand: async (context, { device }) => await cliCommand(context, "audit disable", [trimSlashes(device)]),
  probe: async (context, { device }) => await orUnknown(context, async () => await probeDevices(context, device)),
  readWithinMs: AUDIT_WRITES_MS,
  // Four requests: log in, mint the token, list the devices, disable one.
  performWithinMs: 4 * AUDITED_CALL_MS,
  probeTimeoutMs: AUDITED_CALL_MS,
  // As long as one probe, so that a probe that started before the call arrived is not the last one.
  verifyWithinMs: AUDITED_CALL_MS,
});

async function readFacts(context: ActionContext, active: VaultNode, device: string): Promise<readonly Precondition[]> {
  const call: PolicyRule = { path: `sys/audit/${trimSlashes(device)}`, capabilities: ["delete", "sudo"] };
  const [counted, declared, writes, permitted] = await Promise.all([
    readAuditWrites(context, active),
    readDeclared(context, active),
    readsAudited(context, active),
    readPermittedUnlessTimeout(context, active, [call], NAME),
  ]);
  return [
    deviceFact(device, counted.devices.find(isCalled(device))),
    otherDeviceFact(device, counted),
    ...(await readSharedFacts(context, device, counted.devices, counted.idle)),
    writesFact(writes),
    declaredFact(device, declared),
    permitted,
  ];
}

function deviceFact(device: string, found: AuditDevice | undefined): Precondition {
  const text =
    found === undefined
      ? `there is no audit device ${device}`
      : `${found.path} is an audit device of type ${found.type}`;
  return {
    name: "device",
    ok: found !== undefined,
    value: found === undefined ? null : { path: found.path, type: found.type },
    text,
  };
}

/**
 * While a device blocks, another one must be seen writing. If only the blocked device were left, Vault would refuse
 * every request, including the one that repairs it.
 */
function otherDeviceFact(
  device: string,
  { devices, writing, idle, isBlocked, isOneFailing }: AuditWrites,
): Precondition {
  const others = devices.filter((each) => !isCalled(device)(each)).map(({ path }) => path);
  const names = others.filter((path) => (isBlocked ? writing.includes(path) : !idle.includes(path))).sort();
  const fact = { name: "another", ok: names.length > 0, value: names };
  if (fact.ok && isOneFailing === true && !isBlocked)
    return {
      ...fact,
      warning: true,
      text: `A DEVICE FAILS TO WRITE, and only the leader's log says which. Unless ${names.join(" or ")} is really being written, Vault refuses EVERY request without ${device}`,
    };
  if (fact.ok)
    return {
      ...fact,
      text: `these remain: ${names.join(", ")}; check that each log grows, because a device with a full disk is counted too`,
    };
  if (others.length === 0) return { ...fact, text: `${device} is the only audit device: without it nothing is logged` };
  const why = idle.length > 0 ? `nothing is written to ${idle.join(", ")}` : "the leader's metrics do not show it";
  return {
    ...fact,
    text: `no other device is seen writing (${why}): without ${device} Vault may refuse every request`,
  };
}

/** A shared device is disabled on every performance cluster, and this cluster's local devices log nothing there. */
async function readSharedFacts(
  context: ActionContext,
  device: string,
  devices: readonly AuditDevice[],
  idle: readonly string[] = [],
): Promise<readonly Precondition[]> {
  const shared = devices.filter(({ isLocal }) => isLocal !== true);
  const remains = shared.some((each) => !isCalled(device)(each) && !idle.includes(each.path));
  if (remains || shared.length === devices.length || !shared.some(isCalled(device))) return [];
  if ((await readReplicationLinks(context))?.every(({ kind }) => kind !== "performance") === true) return [];
  const text = `only local devices would keep writing, so other clusters of the performance replication may be left without an audit log; first enable a device without -local`;
  return [{ name: "shared", ok: false, value: null, text }];
}

/** Vault serves a read only if at least one device has logged it. */
function writesFact(failure: FailureError | undefined): Precondition {
  const text =
    failure === undefined
      ? "an audited read was just answered, so at least one device is writing"
      : `an audited read failed (${failure.reason}): possibly no device is writing, and this call would hang too`;
  return { name: "writes", ok: failure === undefined, value: failure === undefined, text };
}

function declaredFact(device: string, declared: readonly string[] | undefined): Precondition {
  if (declared === undefined)
    return {
      name: "by-api",
      ok: true,
      value: "unseen",
      text: "could not check whether the server's configuration file declares it; if it does, the call will be refused",
    };
  const inFile = declared.some((path) => trimSlashes(path) === trimSlashes(device));
  const text = inFile
    ? `the server's configuration file declares ${device}, so OpenBao refuses the call: remove it from the file on every node and send SIGHUP`
    : `no configuration file declares ${device}`;
  return { name: "by-api", ok: !inFile, value: inFile ? "declared" : "free", text };
}

async function probeDevices(context: ActionContext, device: string): Promise<Probe> {
  const active = await readActive(context);
  const devices = await active.read(sysAudit, await auditedCall(context));
  const names = devices.map(({ path }) => path).join(", ") || "none";
  return {
    verdict: devices.some(isCalled(device)) ? "not-done" : "done",
    evidence: `audit devices on ${active.name}: ${names}`,
  };
}

/** Undefined if unknown: only OpenBao has this list, and the policy may not allow reading it. */
async function readDeclared(context: ActionContext, active: VaultNode): Promise<readonly string[] | undefined> {
  try {
    return await active.read(declaredAuditDevices, await auditedCall(context));
  } catch (error) {
    if (error instanceof FailureError && (error.reason === "denied" || error.reason === "not-found")) return undefined;
    throw error;
  }
}

async function readsAudited(context: ActionContext, active: VaultNode): Promise<FailureError | undefined> {
  try {
    await active.read(tokenLookupSelf, await auditedCall(context));
    return undefined;
  } catch (error) {
    if (context.signal.aborted || !(error instanceof FailureError)) throw error;
    return error;
  }
}

function isCalled(device: string) {
  return ({ path }: AuditDevice): boolean => trimSlashes(path) === trimSlashes(device);
}
