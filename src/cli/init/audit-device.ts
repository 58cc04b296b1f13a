import { z } from "zod";
import { sysAudit } from "../../vault/endpoints/audit.ts";
import type { VaultNode } from "../../vault/node.ts";
import type { LocalServer } from "./local-servers.ts";
import { SHIPPERS, type ShipperName } from "./log-shippers.ts";

export type AuditDevices = {
  /** The names of all audit devices, without the trailing slash. */
  readonly names: readonly string[];
  /** The `file_path` of the device that sealwatch would follow: a file if there is one, or else `stdout`. */
  readonly path: string | undefined;
  /** True if only the Vault server's user may read the file at `path`. */
  readonly isPrivate: boolean;
  readonly hasStdout: boolean;
};

/** An audit device that `init` proposes. `path` is the device's `file_path` option. */
export type NewAuditDevice = { readonly name: string; readonly path: string };

type Cluster = {
  readonly product: string;
  readonly pods: unknown;
  readonly audit?: AuditDevices | undefined;
  readonly localServers?: ReadonlyMap<string, LocalServer>;
};

type Setup = { readonly logShipper?: ShipperName | undefined; readonly helm?: unknown };

const Devices = z.object({
  data: z.record(z.string(), z.object({ type: z.string(), options: z.record(z.string(), z.string()).nullish() })),
});

/**
 * Lists the audit devices, and picks one that sealwatch can follow: a file device that writes every request as JSON,
 * with hashed secrets.
 */
export async function readAuditDevices(entry: Pick<VaultNode, "read">): Promise<AuditDevices | undefined> {
  const { path: devicesPath, token } = sysAudit;
  const devices = await entry
    .read({ path: devicesPath, token, response: Devices }, { timeoutMs: 5000 })
    .catch(() => undefined);
  if (devices === undefined) return undefined;
  const usable = Object.values(devices.data)
    .flatMap(({ type, options }) => (type === "file" && options ? [options] : []))
    .filter(
      ({ format, filter, fallback, log_raw }) =>
        format !== "jsonx" && !filter && ![fallback, log_raw].some((flag = "") => /^[1t]/iu.test(flag)),
    )
    .map(({ path = "", file_path = path, mode = "0600" }) => ({
      path: file_path.replace(/^(?:\/dev\/)?stdout$/iu, "stdout"),
      // The mode 0000 does not count as private, because with that mode Vault leaves the file's permissions alone.
      isPrivate: /[1-7]00$/u.test(mode),
    }))
    .filter(({ path }) => !/^(?:discard$|\/dev\/|$)/iu.test(path));
  const files = usable.filter(({ path }) => path !== "stdout");
  const file = files.find(({ isPrivate }) => !isPrivate) ?? files[0];
  return {
    names: Object.keys(devices.data).map((name) => name.replace(/\/$/u, "")),
    path: (file ?? usable[0])?.path,
    isPrivate: file?.isPrivate ?? false,
    hasStdout: files.length < usable.length,
  };
}

/**
 * The name of the user and group that reads the log files on the nodes. Undefined if the reader needs no extra
 * permission, or if nothing reads the files.
 */
export function logReader({ localServers }: Cluster, { logShipper, helm }: Setup): string | undefined {
  if (logShipper !== undefined) return SHIPPERS[logShipper].user;
  const isOtherUser = [...(localServers?.values() ?? [])].some(({ uid }) => uid !== process.getuid?.());
  return helm === undefined && isOtherUser ? "sealwatch" : undefined;
}

/**
 * Returns the audit device to add, if one is needed. A second device is also proposed if the log's reader may not read
 * the existing device's file. A device's mode cannot be changed without disabling the device, and Vault undoes a chmod
 * of the file.
 */
export function planAuditDevice(found: Cluster, setup: Setup): NewAuditDevice | undefined {
  const { audit, pods, product, localServers } = found;
  if (audit === undefined) return undefined;
  let name = "sealwatch";
  for (let number = 2; audit.names.includes(name); number += 1) name = `sealwatch-${number}`;
  if (pods !== undefined && setup.logShipper === undefined)
    return audit.hasStdout ? undefined : { name, path: "stdout" };
  if (audit.path !== undefined && !(audit.isPrivate && logReader(found, setup) !== undefined)) return undefined;
  // Nodes that share a host must not share a file, so each writes into its working directory.
  const isHostShared = (localServers?.size ?? 0) > 1 && setup.logShipper === undefined;
  return { name, path: isHostShared ? `${name}-audit.log` : `/var/log/${product}-audit/${name}.log` };
}

/** The audit file that a log shipper reads. Falls back to the usual path if no absolute path is known. */
export function shippedAuditFile(plan: {
  readonly found: Cluster;
  readonly newAuditDevice: NewAuditDevice | undefined;
}): string {
  const path = plan.newAuditDevice?.path ?? plan.found.audit?.path;
  return path?.startsWith("/") === true ? path : `/var/log/${plan.found.product}/audit.log`;
}
