import { createHmac } from "node:crypto";
import {
  doubled,
  enveloped,
  errors,
  NO_CONTENT,
  type Route,
  type RouteContext,
  type SimulatedResponse,
} from "../route.ts";

export const AUDIT_ROUTES: readonly Route[] = [
  { method: "GET", path: "sys/audit", needs: ["read", "sudo"], onStandby: "read", handle: handleAudit },
  { method: "PUT", path: "sys/audit-hash/+", needs: ["update"], onStandby: "forwarded", handle: handleHash },
  {
    method: "DELETE",
    path: "sys/audit/+",
    needs: ["delete", "sudo"],
    onStandby: "forwarded",
    handle: handleDisableAudit,
  },
  {
    method: "GET",
    path: "sys/config/state/sanitized",
    needs: ["read"],
    onStandby: "read",
    handle: ({ state }) => enveloped(declared(state) === undefined ? {} : { audits: declared(state) }),
  },
];

function handleAudit({ state }: RouteContext): SimulatedResponse {
  const device = (path: string) => ({
    description: "",
    local: false,
    options: { file_path: `audit-${path.replace("/", "")}.log`, mode: state.system.auditMode },
    path,
    type: "file",
  });
  return doubled(Object.fromEntries(state.system.auditDevices.map((path) => [path, device(path)])));
}

/** Each device has its own salt, so the same value has a different hash in each log. */
function handleHash({ state, path, body }: RouteContext): SimulatedResponse {
  const device = path.slice(path.lastIndexOf("/") + 1);
  const { input } = body;
  if (typeof input !== "string" || input === "") return errors(400, 'the "input" parameter is empty');
  if (!state.system.auditDevices.includes(`${device}/`)) return errors(400, `unknown audit backend "${device}/"`);
  return enveloped({ hash: `hmac-sha256:${createHmac("sha256", `salt of ${device}`).update(input).digest("hex")}` });
}

/**
 * OpenBao's devices come from its configuration file, so the API refuses to disable them. An unknown device is a 204.
 */
function handleDisableAudit({ state, path }: RouteContext): SimulatedResponse {
  const device = `${path.slice(path.lastIndexOf("/") + 1)}/`;
  if (!state.system.auditDevices.includes(device)) return NO_CONTENT;
  if (state.settings.product === "openbao") return errors(400, "cannot disable configuration-managed audit device");
  state.system.auditDevices = state.system.auditDevices.filter((each) => each !== device);
  return NO_CONTENT;
}

function declared({ settings, system }: RouteContext["state"]) {
  if (settings.product === "vault") return undefined;
  return system.auditDevices.map((path) => ({ description: "", path, type: "file" }));
}
