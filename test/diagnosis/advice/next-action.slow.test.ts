import { expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { recoveryTitle } from "../../support/shipped-wording.ts";
import { pattern } from "../../support/text-matchers.ts";
import { runLine } from "../../system/acceptance/quick-start-shell.ts";
import { startDrill } from "../../system/runbooks/drills/drill-fixture.ts";
import { reconfigureFromInit } from "../../system/runbooks/drills/from-init.ts";
import { describeOnBoth } from "../../support/real.ts";

describeOnBoth(["vault", "openbao"], "the commands that status prints", (product) => {
  it("bring back a cluster with two stopped nodes", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const shell = await reconfigureFromInit(fixture);
    const { nodes, unsealKeys } = fixture.cluster;
    const both = { nodes: nodes.slice(1).map(({ name }) => name) };
    const commandsAt = async (wanted: RegExp): Promise<readonly string[]> => {
      const read = async () => [await fixture.terminal("status")].find((text) => wanted.test(text));
      const text = await waitFor(`${String(wanted)} in status`, read, { timeoutMs: 90_000, everyMs: 1000 });
      expect(text.split("Not checked")[0]).not.toMatch(/KMS|\blost\b/u);
      return text.match(/(?<=^ +\$ ).*/gmu) ?? [];
    };

    for (const node of nodes.slice(1)) await node.kill();
    expect(await commandsAt(pattern`NEXT +${recoveryTitle("start", both)}`)).toEqual([`systemctl start ${product}`]);
    for (const node of nodes.slice(1)) await node.start();
    // Without a terminal, the CLI takes the share as an argument.
    for (const command of await commandsAt(pattern`NEXT +${recoveryTitle("unseal", both)}`))
      for (const share of unsealKeys.slice(0, 2))
        await runLine(`${command} "$SHARE"`, { ...shell, env: { ...shell.env, SHARE: share } });

    await commandsAt(/^(?=.* {2}active {2})(?!.*PROBLEM)/su);
  }, 400_000);
});
