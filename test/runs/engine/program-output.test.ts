import { describe, expect, it } from "@jest/globals";
import { viewProgramOutput } from "../../../src/runs/engine/program-output.ts";

describe("a program's output, in room for three lines and seven characters", () => {
  it.each([
    { kept: "abc\ndef\n", text: "abc\ndef", remark: "", isShortened: false },
    { kept: "a\nb\nc\nd", text: "b\nc\nd", remark: " (the last 3 lines of 4)", isShortened: true },
    { kept: "abcd\nefg", text: "efg", remark: " (the last line of 2)", isShortened: true },
    { kept: "0123456789", text: "…3456789", remark: "", isShortened: true },
  ])("shows the end of $kept", ({ kept, text, remark, isShortened }) => {
    expect(viewProgramOutput({ text: kept, cut: false }, { lines: 3, characters: 7 })).toEqual({
      caption: `The program wrote${remark}:`,
      text,
      isShortened,
    });
  });
});
