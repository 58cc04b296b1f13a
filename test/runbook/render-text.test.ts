import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import type { Json } from "../../src/lib/json.ts";
import type { Scope } from "../../src/runbook/expression/types.ts";
import { createFieldCompiler } from "../../src/runbook/field-compiler.ts";
import { writeCauses, writeCommands, writeText } from "../../src/runbook/render-text.ts";
import type { Choice, Text } from "../../src/runbook/text.ts";

const scope: Scope = { steps: { object: { seal: { object: { sealed: "bool", progress: "int", node: "string" } } } } };
const names = { seal: "steps.seal" };

function compiler() {
  return createFieldCompiler([], names);
}

const reading = (seal: Json | undefined) => ({ steps: seal === undefined ? {} : { seal } });
const write = (text: Text, seal?: Json): string => writeText(compiler().text([], text, scope), reading(seal));
const chains = (list: readonly Choice[]) => compiler().chains([], list, scope);

describe("a list of sentences", () => {
  const state: Text = [
    "I looked.",
    { when: "!seal.sealed", say: "It is open." },
    { elseWhen: "seal.progress > 0", say: "${seal.progress} shares are in." },
    { else: "It is sealed." },
    { when: "seal.progress == 2", say: "One is missing." },
  ];

  it.each([
    [{ sealed: false, progress: 1 }, "I looked. It is open."],
    [{ sealed: true, progress: 0 }, "I looked. It is sealed."],
    [{ sealed: true, progress: 2 }, "I looked. 2 shares are in. One is missing."],
  ])("says the first true sentence of each chain: %j", (seal, said) => {
    expect(write(state, seal)).toBe(said);
  });

  it("never says `else` for a condition that cannot be evaluated", () => {
    expect(write(state)).toBe("I looked. (unknown) (unknown)");
  });

  it("says in a dry run when the result will be known", () => {
    const later = { $known: "known after the call", $mayBeSkipped: false };
    expect(write(state.slice(0, 4), later)).toBe("I looked. (known after the call)");
  });

  it("gives list items and blocks of code their own lines, and keeps a line break", () => {
    const text = ["Do this:", "1. Stop it.", "2. Start it.", "Then:\n", "Paste", "```\nx\n```", "Done.\n"];
    expect(write(text)).toBe("Do this:\n1. Stop it.\n2. Start it.\nThen:\nPaste\n```\nx\n```\nDone.");
  });

  it("does not let a value make a list item", () => {
    expect(write(["Node:", "${seal.node}"], { node: "- a" })).toBe("Node: - a");
  });

  it("chooses as the same conditions would in an expression", async () => {
    const limits = fc.array(fc.integer({ min: 0, max: 9 }), { minLength: 1, maxLength: 6 });
    await fc.assert(
      fc.property(limits, fc.integer({ min: 0, max: 9 }), (all, progress) => {
        const sentences = all.map((limit, index) =>
          index === 0
            ? { when: `seal.progress < ${limit}`, say: "s0" }
            : { elseWhen: `seal.progress < ${limit}`, say: `s${index}` },
        );
        const nested = `\${${all.map((limit, index) => `seal.progress < ${limit} ? "s${index}" : `).join("")}"none"}`;
        expect(write([...sentences, { else: "none" }], { progress })).toBe(write(nested, { progress }));
      }),
      { seed: 39, numRuns: 50 },
    );
  });
});

describe("commands with conditions", () => {
  const commands = chains(["status", { when: "seal.sealed", run: "unseal ${seal.node}" }, { else: "seal" }]);

  it("are chosen like sentences, and their values are quoted", () => {
    expect(writeCommands(commands, reading({ sealed: true, node: "a b" }))).toEqual(["status", "unseal 'a b'"]);
    expect(writeCommands(commands, reading({ sealed: false }))).toEqual(["status", "seal"]);
  });

  it("fail rather than guess", () => {
    expect(() => writeCommands(commands, reading(undefined))).toThrow('cannot evaluate "seal.sealed"');
  });
});

describe("a table of causes", () => {
  const table = {
    rows: [
      { subject: "Shares", ...chains([{ when: "seal.progress > 0", cause: "*some* are in." }, { else: "none." }]) },
      { subject: "Seal", ...chains([{ when: "seal.sealed", cause: "closed." }, { else: "open." }]) },
    ],
    none: compiler().text([], "No cause was found.", scope),
  };

  it("puts the likely causes first and in bold, and names them", () => {
    expect(writeCauses(table, reading({ sealed: true, progress: 0 }))).toEqual({
      text: "- *Seal: closed.*\n- Shares: none.",
      causes: ["Seal"],
    });
  });

  it("makes only the subject bold if the sentence has bold words of its own", () => {
    const { text } = writeCauses(table, reading({ sealed: false, progress: 1 }));
    expect(text).toBe("- *Shares:* *some* are in.\n- Seal: open.");
  });

  it("says `none` if no row is a cause, and does not call an unknown row good", () => {
    expect(writeCauses(table, reading({ sealed: false }))).toEqual({
      text: "- Shares: (unknown)\n- Seal: open.\n\nNo cause was found.",
      causes: [],
    });
  });
});
