import { expect, it } from "@jest/globals";
import { probeMount } from "../../../src/diagnosis/clients/probe-mount.ts";
import { readPkiMount } from "../../../src/diagnosis/clients/pki.ts";
import type { VaultNode } from "../../../src/vault/node.ts";

const HOUR = 3_600_000;

/**
 * The contract for reading a PKI mount. The server must have a PKI at `pki/`, whose issuer `root` has 23 hours left,
 * whose role `web` has a TTL of a day, and whose CRL is new and published. The node `printed` uses a token with the
 * rights of `pkiPolicy`, and `bare` uses a token without them.
 */
export function clientsContract(nodes: () => { readonly printed: VaultNode; readonly bare: VaultNode }): void {
  const read = async (node: VaultNode) => {
    const { expiries, gap } = await readPkiMount({ node, mount: "pki/", call: {} });
    const dates = expiries.map(({ kind, name, at, noticeMs }) => {
      const hours = Math.round((at - Date.now()) / HOUR);
      return `${kind} ${name} ${at <= Date.now() ? "past" : `${hours}h`}${noticeMs === undefined ? " unwatched" : ""}`;
    });
    return { dates, gap };
  };

  it("reports the dates of issuer, role and CRL", async () => {
    expect(await read(nodes().printed)).toEqual({ dates: ["issuer root 23h", "role web past", "crl root 72h"] });
  });

  it("reports those of issuer and CRL to a token without any right", async () => {
    expect(await read(nodes().bare)).toEqual({ dates: ["issuer root 23h", "crl root 72h unwatched"], gap: "denied" });
  });

  it("lets any token probe a mount, and finds no fault in one that is gone", async () => {
    expect(await probeMount(nodes().bare, "pki/", {})).toBeUndefined();
    expect(await probeMount(nodes().bare, "nowhere/", {})).toBeUndefined();
  });
}
