import type { OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import type { DrillFixture } from "./drill-fixture.ts";

/** Kills the leader and a standby, waits until the exporter reports it, and returns the two. */
export async function loseQuorum(fixture: DrillFixture): Promise<readonly OpenBaoNode[]> {
  const { cluster } = fixture;
  const active = await cluster.activeNode();
  const lost = [active, ...cluster.nodes.filter((node) => node !== active).slice(0, 1)];
  for (const node of lost) await node.kill();
  // HashiCorp Vault's standbys keep reporting a lost leader for 12 s.
  await waitFor(
    "the loss of the majority",
    async () =>
      (await fixture.scrape()).includes('sealwatch_problem{vault_cluster="prod",problem="majority-lost"') || undefined,
    { everyMs: 1000 },
  );
  return lost;
}
