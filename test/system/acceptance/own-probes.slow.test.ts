import { expect, it, jest } from "@jest/globals";
import { terminalUser } from "../../../src/app/system.ts";
import { findFreePorts } from "../../../src/demo/openbao/free-ports.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { portsOfWorker } from "../../support/ports.ts";
import { describeOnBoth } from "../../support/real.ts";
import { openShell } from "./admin-shell.ts";
import { runLine, startLine } from "./quick-start-shell.ts";

jest.setTimeout(300_000);

const SLOWLY = { timeoutMs: 120_000, everyMs: 500 };

describeOnBoth(["vault", "openbao", "openssl"], "the requests that doctor has refused on purpose", (product) => {
  it("are no failing client for the server or a terminal, unlike a stranger's copy of them", async () => {
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(await openBaoForTest({ nodes: 1, product }));
    const you = await openShell(stack, cluster);
    const own = `127.0.0.1:${(await findFreePorts(1, portsOfWorker()))[0]}`;
    await runLine(
      `sealwatch init --name prod --approver ${terminalUser()},bob --listen ${own} && sh vault-setup.sh`,
      you,
    );
    stack.use(startLine("sealwatch serve", you));
    const why = async (flags = "") => await runLine(`sealwatch why ${flags} || true`, you);
    const deniedAt = async (mount: string): Promise<number> =>
      await waitFor(
        `denials at ${mount}`,
        async () => {
          const lines = (await (await fetch(`http://${own}/metrics`)).text()).split("\n");
          const line = lines.find((each) => each.includes(`mount="${mount}",outcome="denied"`));
          return Number(line?.split(" ").at(-1)) || undefined;
        },
        SLOWLY,
      );
    await waitFor(
      "the log",
      async () =>
        (await (await fetch(`http://${own}/metrics`)).text()).match(/^sealwatch_audit_log_readable/mu) ?? undefined,
      SLOWLY,
    );

    expect(await runLine("sealwatch doctor || true", you)).toContain("a token was minted and revoked");
    expect(await why()).toContain("shows no client that fails now");

    const active = await cluster.activeNode();
    for (const path of ["sys/internal/ui/mounts", "sys/metrics", "auth/token/lookup-self"])
      await cluster.call(active, "GET", `${path}?sealwatch_probe=${crypto.randomUUID()}`, undefined, "invalid");
    expect([await deniedAt("auth/token/"), await deniedAt("sys/")]).toEqual([1, 2]);
    expect(await why(`--server http://${own} --id-token-file secrets/bob.token`)).toContain("sys/internal/ui/mounts");
  });
});
