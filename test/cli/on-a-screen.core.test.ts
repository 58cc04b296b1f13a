import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { COMMAND_NAMES } from "../../src/cli/help/overview.ts";
import { createProgram, main } from "../../src/cli/main.ts";
import { wrapLine, wrapping } from "../../src/cli/wrap.ts";
import { call, captureIo } from "./captured-io.ts";

const { signal } = new AbortController();

async function onScreen(...args: readonly string[]): Promise<string> {
  const { io, out } = captureIo();
  await main(args, { io: { ...io, columns: () => 50 }, env: {}, signal });
  return out.join("\n");
}

describe("wrapping", () => {
  it("keeps every word whole and every line within the width", async () => {
    const texts = fc.array(fc.stringMatching(/^[a-z0-9-]{1,18}$/u), { minLength: 1, maxLength: 50, size: "max" });
    await fc.assert(
      fc.property(texts, fc.integer({ min: 30, max: 120 }), (words, width) => {
        const lines = wrapLine(`  PROBLEM  ${words.join(" ")}`, width);
        expect(lines.join(" ").trim().split(/ +/u)).toEqual(["PROBLEM", ...words]);
        expect(lines.filter(({ length }) => length > width)).toEqual([]);
      }),
      { seed: 1 },
    );
  });

  it.each([
    ["    ", "$ tar -C /opt/vault/data -czpf /other/raft.tar.gz ."],
    ["      ", "sealwatch skip run-abc --reason 'key holders are asleep'"],
    ["give it a policy: ", "sealwatch policy exporter | vault policy write exporter -"],
    ["Each key holder runs ", "`vault operator unseal -address=https://vault-2:8200`."],
    ["Look with ", "\u001B[36mjournalctl -u vault --since -15min --no-pager\u001B[39m"],
  ])("never breaks a command: %s%s", (before, command) => {
    expect(wrapLine(before + command, 30).at(-1)).toContain(command);
  });

  it.each(["sealwatch store prune: give a time in days", "sealwatch lacks a permission to list pods"])(
    "takes this for prose: %s",
    (line) => expect(wrapLine(line, 30)).toHaveLength(2),
  );

  it("leaves the further lines of a command alone", () => {
    const { io, out } = captureIo();
    const command = "  $ cat > peers.json <<EOF\n[{ id: one, address: one:8201, non_voter: false }]\nEOF";
    wrapping({ ...io, columns: () => 30 }).out(command);
    expect(out).toEqual([command]);
  });

  it("applies to a terminal, and not to a pipe", async () => {
    expect(await onScreen("runbook", "list")).not.toMatch(/.{51}/u);
    expect((await call(["runbook", "list"])).out).toMatch(/.{51}/u);
  }, 120_000);

  it.each(["alerts", "completion bash", "runbook show first-look --json"])(
    "leaves `%s` as it is",
    async (line) => {
      expect(await onScreen(...line.split(" "))).toBe((await call(line.split(" "))).out);
    },
    60_000,
  );
});

describe("finding things", () => {
  it("--help names every command in 45 lines of 80 columns", async () => {
    const { out } = await call(["--help"]);
    const { commands } = createProgram({ io: captureIo().io, env: {}, signal, done: () => {} });
    expect(new Set([...COMMAND_NAMES, "docs", "complete"])).toEqual(new Set(commands.map((command) => command.name())));
    expect(out.split("\n").length).toBeLessThanOrEqual(45);
    expect(out).not.toMatch(/.{81}/u);
  });

  it("runbook list searches", async () => {
    expect((await call(["runbook", "list", "leader", "loss"])).out).toMatch(/TITLE\nno-leader +Leader loss/u);
    expect((await call(["runbook", "list", "xyzzy"])).code).toBe(1);
  }, 120_000);
});
