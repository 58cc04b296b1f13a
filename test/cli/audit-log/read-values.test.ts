import { Readable } from "node:stream";
import { describe, expect, it } from "@jest/globals";
import { readValues } from "../../../src/cli/audit-log/read-values.ts";
import { settle } from "../../support/contracts/action.contract.ts";

const [A, B, PARENT] = ["a1".repeat(12), `${"b2".repeat(12)}.Jj0evW`, "c3".repeat(12)];

const read = async (content: string | Buffer) => await readValues("-", Readable.from([Buffer.from(content)]));
const formsOf = async (content: string | Buffer) => (await read(content)).values.map(({ forms }) => forms);

describe("a list of values", () => {
  it.each(
    Object.entries({
      "a byte-order mark and CRLF": `\uFEFF${A}\r\n${B}\r\n`,
      "blanks and empty lines": ` ${A}\t\n\n  \n\u200B${B}\u00A0\n`,
      quotes: `"${A}"\n'${B}'\n`,
      "UTF-16": Buffer.from(`\uFEFF${A}\r\n${B}\r\n`, "utf16le"),
      "a header": `Accessor\n${A}\n${B}\n`,
      "the header of vault list": `Keys\n----\n${A}\n${B}\n`,
      "columns without a header": `ci,${A},2026-01-01\nweb,${B},2026-01-02\n`,
      "semicolons and empty rows": `name;accessor\n"ci; old";${A}\n;\nweb;"${B}"\n`,
      "a JSON array": JSON.stringify([A, B], undefined, 2),
      "a JSON array in one line": JSON.stringify([A, B]),
      "a value twice": `${A}\n${B}\n${A}\n`,
    }),
  )("is read with %s", async (_, content) => {
    expect(await formsOf(content)).toEqual([expect.arrayContaining([A]), expect.arrayContaining([B])]);
  });

  it("gives only the column that its header names, and reports the header's line", async () => {
    expect(await read(`\nparent,name,accessor\n${PARENT},,${A}\n`)).toEqual({
      header: 2,
      values: [{ line: 3, forms: [A] }],
    });
  });

  it("keeps blanks, quotes and commas that may be part of a secret", async () => {
    expect(await formsOf(' "a,b" \npass,word\n')).toEqual([[' "a,b" ', '"a,b"', "a,b"], ["pass,word"]]);
  });

  it("has no header when it has one line", async () => {
    expect(await formsOf("password\n")).toEqual([["password"]]);
  });

  it.each([
    { content: Buffer.from(`${A}\nküche\n`, "latin1"), says: "save it as UTF-8" },
    { content: "\uFEFF \r\n", says: "it is empty" },
    { content: Array.from({ length: 1001 }, (_, at) => `v${at}`).join("\n"), says: "it has 1001 values" },
  ])("is refused: $says", async ({ content, says }) => {
    expect(await settle(read(content))).toMatchObject({ reason: "refused", message: expect.stringContaining(says) });
  });
});
