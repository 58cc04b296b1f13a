import { expect, it, jest } from "@jest/globals";
import { describeOnBoth } from "../../../support/real.ts";
import { runDrill } from "./run-drill.ts";
import { startDrill } from "./drill-fixture.ts";
import { loseQuorum } from "./lose-quorum.ts";
import { textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(240_000);

describeOnBoth(["vault", "openbao", "openssl"], "first-look on a real cluster", (product) => {
  it("counts the unreachable nodes, and finds no leader", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    await loseQuorum(fixture);

    const result = await runDrill(fixture, { command: "runbook first-look prod" }, {});
    expect(textOf(result.ended, "nodes")).toBe("1 of 3 nodes unsealed, 0 sealed, 2 unreachable.");
    expect(textOf(result.ended, "leader")).toBe("No leader.");
    await endDrill(fixture, result, {
      name: "first-look-two-nodes-killed",
      fault: "the leader and a standby killed",
      cluster: "3 nodes, Shamir 2 of 3",
      begun: "/vault runbook first-look prod",
      verified: "the two processes have ended, and the exporter reports the loss of the majority",
    });
  });
});
