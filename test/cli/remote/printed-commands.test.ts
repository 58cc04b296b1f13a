import { describe, expect, it } from "@jest/globals";
import { createProgram } from "../../../src/cli/main.ts";
import { addFlags, findLocalCommands } from "../../../src/cli/remote/printed-commands.ts";
import { captureIo } from "../captured-io.ts";

const program = createProgram({ ...captureIo(), env: {}, signal: new AbortController().signal, done: () => {} });

describe("the commands that a remote terminal prints", () => {
  it.each([
    "Step by step: sealwatch run sealed-node cluster=prod node='a b'@",
    "      sealwatch abort R1 --reason 'it'\\''s over'@",
    "    $ sealwatch status prod@",
    "List them with `sealwatch expiry prod@`, or `sealwatch silence list@`.",
    "See \u001B[36msealwatch why shop@\u001B[39m first.",
  ])("get the flags at the @ of %j", (text) => {
    expect(addFlags(program, "--server S", text.replaceAll("@", ""))).toBe(text.replaceAll("@", " --server S"));
  });

  it.each([
    "sealwatch changes nothing without a configuration.",
    "sealwatch status: there is no cluster",
    "Then sealwatch runs the program",
    "`sealwatch doctor` lists more.",
    "`sealwatch run verify R1`",
    "$ sealwatch status --json | jq .",
    "$ sealwatch status --config other.yaml",
    "run: sealwatch login --server https://other.example",
    "    │ sealwatch abort R1",
  ])("leave %j as it is", (text) => {
    expect(addFlags(program, "--server S", text)).toBe(text);
  });

  it("are told apart from those that need the configuration", () => {
    const text = "sealwatch lacks a right: run `sealwatch doctor`, `sealwatch silence list` and sealwatch policy.";

    expect(findLocalCommands(program, text)).toEqual(["sealwatch doctor", "sealwatch policy"]);
  });
});
