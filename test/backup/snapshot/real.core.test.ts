import { readFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { Agent, request } from "undici";
import { readSnapshot } from "../../../src/backup/read-snapshot.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";

describeOnBoth(["vault", "openbao"], "a snapshot straight from a server", (product) => {
  it("reports the members, the seal, the time, and each lease that was added", async () => {
    await using cluster = await openBaoForTest({
      product,
      nodes: 1,
      seal: { type: "shamir", shares: 4, threshold: 3 },
    });
    const node = await cluster.activeNode();
    const dispatcher = new Agent({ connect: { ca: await readFile(cluster.caFile) } });
    const take = async () => {
      const headers = { "x-vault-token": cluster.rootToken };
      const { body } = await request(`${node.address}/v1/sys/storage/raft/snapshot`, { dispatcher, headers });
      return await readSnapshot(body, { signal: AbortSignal.timeout(60_000) });
    };
    const before = await take();
    for (let count = 0; count < 5; count++) await cluster.call(node, "POST", "auth/token/create", { ttl: "1h" });
    const requestedAt = Date.now();
    const after = await take();
    await dispatcher.close();

    expect(before.leases).toBe(0);
    expect(after).toMatchObject({ leases: 5, members: [{ id: node.name, isVoter: true }] });
    expect(after.seal).toEqual({ type: "shamir", shares: 4, threshold: 3 });
    expect(after.index).toBeGreaterThan(before.index);
    // A tar's time is rounded to the second.
    expect(after.writtenAt).toBeGreaterThan(requestedAt - 1000);
    expect(after.writtenAt).toBeLessThan(Date.now() + 1000);
  });
});
