import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { requireBinary } from "../../../support/binaries.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { answeredBy, runDrill, doneBy } from "./run-drill.ts";
import { startDrill, type DrillOptions } from "./drill-fixture.ts";
import { preparedBy, saidIn, startedNew, currentNode, unsealed, upgraded, VERSIONS } from "./upgrade-steps.ts";

jest.setTimeout(400_000);

const EXTENSION = `extends: upgrade
add:
  before-node:
    - id: acme
      stop: { check: vault.cluster-nodes, when: result.sealed > 0, say: "Sealed meanwhile: \${result.sealed_nodes}." }
      steps: [{ id: acme_drain, manual: "Drain \${node}, then: \${stopCommand(node)}" }]
`;

const ADAPTED: DrillOptions = {
  entry: () => ({ commands: { stop: "halt {node}" }, keyHolders: ["dana", "erin"] }),
  config: ({ directory }) => {
    const folder = join(directory, "adapted");
    mkdirSync(folder);
    writeFileSync(join(folder, "upgrade.yaml"), EXTENSION);
    return { runbooks: { directory: folder } };
  },
};

describeOnBoth(
  ["vault", "vault-previous", "openbao", "openbao-previous", "openssl"],
  "a team's upgrade of a real cluster with LDAP",
  (product) => {
    it("stops at the team's condition, and in the end names the mounts that the new version did not load", async () => {
      await using fixture = await startDrill(
        { product, nodes: 3, binary: requireBinary(`${product}-previous`) },
        ADAPTED,
      );
      const { cluster } = fixture;
      const leader = await cluster.activeNode();
      const MOUNTS = {
        "auth/staff": "ldap",
        "auth/apps": "approle",
        "mounts/dir": "ldap",
        "mounts/kv": "kv",
        "mounts/pki": "pki",
      };
      for (const [path, type] of Object.entries(MOUNTS))
        expect((await cluster.call(leader, "POST", `sys/${path}`, { type })).statusCode).toBe(204);
      const start = (name: string) => ({
        command: `runbook upgrade prod version=${VERSIONS[product].NEW} snapshot=${name}.snap stable=1s`,
      });
      const prepared = {
        ...preparedBy("alice"),
        ...(product === "openbao" && { plugins: answeredBy("alice", "yes") }),
      };
      const standby = cluster.nodes.find(({ name }) => name !== leader.name);

      const stopped = await runDrill(fixture, start("one"), {
        ...prepared,
        "rolling.acme_drain": async () => await standby?.seal(),
      });
      expect(stopped.ended.run).toMatchObject({ result: "stopped", text: `Sealed meanwhile: ${standby?.name}.` });
      await standby?.unseal();
      await waitUntilSettled(cluster);

      const carried = await runDrill(fixture, start("two"), {
        ...prepared,
        "rolling.acme_drain": doneBy("alice"),
        "rolling.swap": upgraded([]),
        "rolling.unseal": unsealed,
        "rolling.stop_leader": async (moment) => await currentNode(moment).kill("SIGTERM"),
        "rolling.swap_leader": async (moment) => await startedNew(product, currentNode(moment), []),
      });

      const said = await saidIn(fixture, carried);
      expect(said).toContain(`then: halt ${leader.name}`);
      expect(said).toContain("Key holders: dana, erin.");
      const failed = product === "openbao" ? ["auth/staff/", "dir/"] : [];
      const { run } = carried.ended;
      expect(run.results["removed"]?.["mounts"] ?? []).toEqual(failed);
      expect(run.results["mounts"]).toMatchObject({ failed, unchecked: [] });
      expect(run).toMatchObject({ result: product === "openbao" ? "stopped" : "resolved" });
    });
  },
);
