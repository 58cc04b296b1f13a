import { describe, expect, it } from "@jest/globals";
import { decodeText, EncodingError } from "../../src/lib/decode-text.ts";

const TEXT = "clusters:\n  - name: küche 🔒\n";
const utf16 = (text: string): Buffer => Buffer.from(text, "utf16le");

describe("a file that people wrote", () => {
  it.each([
    ["UTF-8", Buffer.from(TEXT)],
    ["UTF-8 with a byte-order mark", Buffer.from(`\uFEFF${TEXT}`)],
    ["UTF-16, as Notepad and PowerShell write it", utf16(`\uFEFF${TEXT}`)],
    ["big-endian UTF-16", utf16(`\uFEFF${TEXT}`).swap16()],
  ])("gives the same text in %s", (_, bytes) => {
    expect(decodeText(bytes)).toBe(TEXT);
  });

  it.each([
    ["Windows-1252", Buffer.from("a: b\nname: k\xFCche\n", "latin1")],
    ["Windows-1252 behind a mark", Buffer.from("\xEF\xBB\xBFJos\xE9 \n", "latin1")],
    ["UTF-8 that is cut in a character", Buffer.from("ä\n€").subarray(0, -1)],
    ["UTF-16 without a mark", utf16("name: a")],
    ["UTF-16 that is cut", utf16("\uFEFFa\nbc").subarray(0, -1)],
    ["UTF-32", Buffer.from("fffe000061000000", "hex")],
  ])("is refused in %s", (_, bytes) => {
    expect(() => decodeText(bytes)).toThrow(EncodingError);
  });
});
