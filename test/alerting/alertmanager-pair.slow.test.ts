import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { createAlertmanagerClient } from "../../src/alerting/alertmanager.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { requireBinary } from "../support/binaries.ts";
import { startLoopbackServer } from "../support/loopback-server.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";

const WANTED = {
  matchers: [{ name: "vault_node", operator: "=~", value: "vault-1|vault-2" }],
  startsAt: 1000,
  createdBy: "alice",
  comment: "repair",
} as const;

describeWith(["alertmanager"], "the client of a real pair of Alertmanagers", () => {
  it("makes one silence that both know, and removes it at the second when the first is gone", async () => {
    await using directory = await temporaryDirectory();
    const file = join(directory.path, "alertmanager.yml");
    await writeFile(file, JSON.stringify({ route: { receiver: "none" }, receivers: [{ name: "none" }] }));
    const member = async (name: string, ...peers: readonly string[]) => {
      const { address, process } = await startLoopbackServer({
        name,
        command: requireBinary("alertmanager"),
        directory: directory.path,
        readyPath: "/-/ready",
        args: (port) => [
          `--config.file=${file}`,
          `--storage.path=${join(directory.path, name)}`,
          `--web.listen-address=127.0.0.1:${port}`,
          "--cluster.listen-address=127.0.0.1:0",
          ...peers.map((peer) => `--cluster.peer=${peer}`),
        ],
      });
      return { address, [Symbol.asyncDispose]: async () => await process.kill() };
    };
    await using first = await member("first");
    const status = await fetch(`${first.address}/api/v2/status`);
    const { cluster } = (await status.json()) as { cluster: { peers: readonly { address: string }[] } };
    await using second = await member("second", ...cluster.peers.map(({ address }) => address));

    const client = createAlertmanagerClient({ urls: [first.address, second.address], timeoutMs: 20_000 });
    expect(await client.create({ ...WANTED, endsAt: Date.now() + 3_600_000 })).toMatchObject({ outcome: "made" });
    const onlySecond = createAlertmanagerClient({ urls: [second.address], timeoutMs: 20_000 });
    const { id } = await waitFor("the silence at the second", async () => (await onlySecond.list())[0]);
    await first[Symbol.asyncDispose]();
    await client.expire(id);
    expect(await client.list()).toMatchObject([{ id, state: "expired", matchers: WANTED.matchers }]);
    client.close();
    onlySecond.close();
  });
});
