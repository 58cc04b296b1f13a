import { appendFile, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import type { OpenBaoNode } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeWith } from "../../support/real.ts";
import { broken, createRealFixture } from "../real-fixture.ts";

describeWith(["openbao", "openssl"], "vault.audit-disable on a real OpenBao whose devices come by its API", () => {
  it("disables a device, does not trust the response alone, and never disables the last one", async () => {
    await using server = await openBaoForTest({ nodes: 1, clusterName: "prod", tls: false });
    const [node] = server.nodes;
    if (node === undefined) throw new Error("there is no node");
    await allowDevicesByApi(node);
    await using fixture = await createRealFixture(server);
    for (const name of ["one", "two"]) {
      // OpenBao returns 400 in the first moments of a leader.
      await waitFor(`the device ${name}`, async () => {
        const options = { file_path: `${name}.log` };
        const made = await server.call(node, "PUT", `sys/audit/${name}`, { type: "file", options });
        return made.statusCode === 204 ? true : undefined;
      });
    }

    const disable = await fixture.act("vault.audit-disable", { device: "one" });
    expect(broken(await disable.preconditions())).toEqual([]);
    await fixture.whileLying({ method: "DELETE", path: /sys\/audit/u, answer: "204" }, async () => {
      await disable.perform();
    });
    expect(await disable.probe()).toMatchObject({ verdict: "not-done" });
    expect(await disable.perform()).toEqual({ disabled: "one" });
    expect(await disable.probe()).toEqual({ verdict: "done", evidence: "audit devices on vault-0: two/" });

    const last = await fixture.act("vault.audit-disable", { device: "two/" });
    expect(broken(await last.preconditions())).toEqual(["another"]);
    await expect(last.perform()).rejects.toMatchObject({ reason: "refused" });
  });
});

/** Starts the node again without the devices of its configuration file, and with leave to make others. */
async function allowDevicesByApi(node: OpenBaoNode): Promise<void> {
  await node.kill();
  const file = join(node.directory, "server.hcl");
  const config = await readFile(file, "utf8");
  await writeFile(file, config.replaceAll(/^audit "file".*?\n\}\n?/gmsu, ""));
  await appendFile(file, "\nunsafe_allow_api_audit_creation = true\n");
  await node.start();
  await node.unseal();
}
