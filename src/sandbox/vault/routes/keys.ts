import { randomBytes } from "node:crypto";
import type { Timestamp } from "../../../lib/clock.ts";
import {
  doubled,
  enveloped,
  errors,
  NO_CONTENT,
  raw,
  vaultOnly,
  type Route,
  type RouteContext,
  type SimulatedResponse,
  type VaultOnly,
} from "../route.ts";
import type { SimulatedClusterState } from "../state.ts";
import { unsealsItself } from "../transitions.ts";

const OTP_LENGTH = 26;

type Kind = "rootGeneration" | "rekey";

export const KEY_ROUTES: readonly Route[] = [
  { method: "GET", path: "sys/key-status", needs: ["read"], onStandby: "read", handle: handleKeyStatus },
  { method: "PUT", path: "sys/rotate", needs: ["update", "sudo"], onStandby: "forwarded", handle: handleRotate },
  // Key ceremonies. OpenBao requires a token, and wraps its response in an envelope. Vault has different paths, uses
  // no envelope, and requires a token only from 2.0 on.
  ...openBaoCeremony("sys/generate-root-token/attempt", "rootGeneration"),
  ...openBaoCeremony("sys/rotate/root/init", "rekey"),
  {
    product: "openbao",
    method: "GET",
    path: "sys/rotate/recovery/init",
    needs: ["read"],
    onStandby: "read",
    handle: ({ state }) =>
      unsealsItself(state)
        ? enveloped({ n: 0, required: state.settings.threshold, started: false, t: 0 })
        : errors(400, "unable to look up config: %!w(*errors.errorString=&{recovery not supported})"),
  },
  {
    method: "GET",
    path: "sys/generate-root/attempt",
    isConfigured: ({ system }) => system.isRootGenerationOpen === true,
    onStandby: "forwarded",
    handle: (context) => raw(rootGeneration(context)),
  },
  ...vaultCeremony("sys/generate-root/attempt", "rootGeneration"),
  ...vaultCeremony("sys/rekey/init", "rekey"),
  ...guardedFrom2({
    method: "GET",
    path: "sys/rekey-recovery-key/init",
    onStandby: "forwarded",
    openbao: errors(404, "unsupported path"),
    handle: (context) =>
      unsealsItself(context.state) ? raw(rekey(context)) : errors(400, "recovery rekeying not supported"),
  }),
];

function handleKeyStatus({ state }: RouteContext): SimulatedResponse {
  const { term, installedAt, encryptions } = state.system.keyring;
  return doubled({ encryptions, install_time: new Date(installedAt).toISOString(), term });
}

function handleRotate({ state, now }: RouteContext): SimulatedResponse {
  rotateKeyring(state, now);
  return NO_CONTENT;
}

export function rotateKeyring({ system }: SimulatedClusterState, now: Timestamp): void {
  system.keyring = { term: system.keyring.term + 1, installedAt: now, encryptions: 1 };
}

function openBaoCeremony(path: string, kind: Kind): readonly Route[] {
  const read: Route["handle"] = (context) => enveloped(statusOf(kind, context));
  const onStandby = kind === "rekey" ? "read" : "forwarded";
  return [
    { product: "openbao", method: "GET", path, needs: ["read"], onStandby, handle: read },
    {
      product: "openbao",
      method: "PUT",
      path,
      needs: ["update"],
      onStandby: "forwarded",
      handle: (context) => enveloped(begin(kind, context)),
    },
    {
      product: "openbao",
      method: "DELETE",
      path,
      needs: ["delete"],
      onStandby: "forwarded",
      handle: (context) => cancel(kind, context),
    },
  ];
}

function vaultCeremony(path: string, kind: Kind): readonly Route[] {
  const shared = { path, onStandby: "forwarded", openbao: errors(405, "unsupported operation") } as const;
  return [
    ...guardedFrom2({ ...shared, method: "GET", handle: (context) => raw(statusOf(kind, context)) }),
    ...guardedFrom2({ ...shared, method: "PUT", handle: (context) => raw(begin(kind, context)) }),
    ...guardedFrom2({ ...shared, method: "DELETE", handle: (context) => cancelByNonce(kind, context) }),
  ];
}

function guardedFrom2(open: VaultOnly): readonly Route[] {
  const { method, path, handle } = open;
  const needs = [({ GET: "read", PUT: "update", DELETE: "delete" } as const)[method]];
  return [
    ...vaultOnly({ ...open, major: 1 }),
    { product: "vault", major: 2, method, path, needs, onStandby: "forwarded", handle },
  ];
}

function begin(kind: Kind, context: RouteContext): Record<string, unknown> {
  const { body, state } = context;
  state.system[kind] = {
    nonce: state.settings.newId(),
    shares: Number(body["secret_shares"] ?? state.settings.shares),
    threshold: Number(body["secret_threshold"] ?? state.settings.threshold),
  };
  if (kind === "rekey") return rekey(context);
  return { ...rootGeneration(context), otp: randomBytes(OTP_LENGTH).toString("base64url").slice(0, OTP_LENGTH) };
}

function cancel(kind: Kind, { state }: RouteContext): SimulatedResponse {
  state.system[kind] = undefined;
  return NO_CONTENT;
}

/** Only a caller that knows the nonce can cancel a rekey. */
function cancelByNonce(kind: Kind, context: RouteContext): SimulatedResponse {
  const begun = context.state.system[kind];
  const named = kind === "rootGeneration" || begun === undefined || context.body["nonce"] === begun.nonce;
  return named ? cancel(kind, context) : errors(400, "invalid request");
}

function statusOf(kind: Kind, context: RouteContext): Record<string, unknown> {
  return kind === "rekey" ? rekey(context) : rootGeneration(context);
}

function rootGeneration({ state }: RouteContext): Record<string, unknown> {
  const { rootGeneration: started } = state.system;
  return {
    complete: false,
    ...(started === undefined ? {} : { nonce: started.nonce, pgp_fingerprint: "" }),
    otp: "",
    otp_length: OTP_LENGTH,
    progress: started?.progress ?? 0,
    required: state.settings.threshold,
    started: started !== undefined,
  };
}

/** Only the active node keeps a rekey in memory; a standby that responds by itself knows of none. */
function rekey({ state, node }: RouteContext): Record<string, unknown> {
  const started = state.leader === node.name ? state.system.rekey : undefined;
  const required = state.settings.threshold;
  if (started === undefined) return { n: 0, required, started: false, t: 0 };
  const { nonce, shares: n, threshold: t } = started;
  return { n, nonce, progress: 0, required, started: true, t, verification_nonce: "", verification_required: false };
}
