import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startDrill } from "../runbooks/drills/drill-fixture.ts";
import { asFluentBit } from "../../server-log/fluent-bit.ts";
import { PREFIXES, withPrefix } from "../../server-log/prefixes.ts";
import { describeWith } from "../../support/real.ts";
import { damageDatabase } from "./server-outages.ts";

jest.setTimeout(240_000);

const RUNBOOKS = ["recover-cluster"];

for (const product of ["vault", "openbao"] as const)
  describeWith([product], `the log of a node that is down, on ${product}`, () => {
    it("shows a stack dump's cause from Fluent Bit's chunks", async () => {
      const config = () => ({ serverLogs: { push: { token: { env: "WEBHOOK" } } } });
      await using fixture = await startDrill({ product, nodes: 1 }, { runbooks: RUNBOOKS, config });
      const [node] = fixture.cluster.nodes;
      await node.kill("SIGQUIT");
      const chunks = asFluentBit((await node.log()).split("\n").filter(Boolean), Date.now());
      const headers = { authorization: `Bearer ${fixture.env["WEBHOOK"]}` };
      for (const body of chunks) {
        const response = await fetch(`${fixture.app.address}/logs/prod/${node.name}`, {
          method: "POST",
          headers,
          body,
        });
        expect(response.status).toBe(200);
      }

      expect(chunks[0].length).toBeGreaterThan(1024 * 1024);
      await waitFor("the crash", async () => /crashed.*SIGQUIT/u.test(await fixture.terminal("status")) || undefined);
      expect(await fixture.terminal("doctor")).toMatch(/read from a shipper/u);
    });

    it("shows why it exits behind every prefix, and doctor tells a log that it cannot read", async () => {
      const fileIn = (directory: string) => join(directory, "prefixed.log");
      await using fixture = await startDrill(
        { product, nodes: 1 },
        {
          runbooks: RUNBOOKS,
          entry: ({ cluster, directory }) => ({
            nodes: cluster.nodes.map(({ name, address }) => ({ name, address, log: { file: fileIn(directory) } })),
          }),
        },
      );
      // Without the server, each command reads the file by itself.
      await fixture.stopApp();
      const [node] = fixture.cluster.nodes;
      await node.kill("SIGTERM");
      await damageDatabase(node);
      await node.start().catch(() => undefined);
      await node.exited();
      const lines = (await node.log()).trimEnd().split("\n");
      // A line without a time was written just before the next one that has one.
      const ownTimes = lines.map((line) => Date.parse(/^\d{4}-\S+/u.exec(line)?.[0] ?? ""));
      const writtenAt = lines.map((_line, at) => ownTimes.slice(at).find(Boolean) ?? Date.now());
      const run = async (command: string, text: readonly string[]) => {
        await writeFile(fileIn(fixture.directory), `${text.join("\n")}\n`);
        return await fixture.terminal(command);
      };
      const quotesOf = (status: string) =>
        status.match(/(?:exited|crashed|wrote|logged) at .*/gu)?.map((quote) => quote.replace(/at .*? UTC/u, ""));

      const expected = quotesOf(await run("status", lines));
      expect(expected?.[0]).toMatch(/^(?:exited|crashed).*(?:page|database)/iu);
      for (const [name, prefix] of Object.entries(PREFIXES))
        expect([name, quotesOf(await run("status", withPrefix(prefix, lines, writtenAt)))]).toEqual([name, expected]);
      expect(await run("doctor", withPrefix(PREFIXES["docker logs -t"], lines, writtenAt))).toMatch(
        /read from its file/u,
      );
      expect(
        await run(
          "doctor",
          lines.map((line) => line.replace(/^\d\S+ /u, "")),
        ),
      ).toMatch(/not understood/u);
    });
  });
