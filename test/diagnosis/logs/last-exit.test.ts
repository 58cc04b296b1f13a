import { expect, it } from "@jest/globals";
import { failsToStart, lastExit } from "../../../src/diagnosis/logs/last-exit.ts";
import { summarize } from "../../server-log/samples.ts";

const MESSAGE = "A storage backend must be specified";
const WRAPPED = ["No configuration files found. Please provide configurations with the -config", "flag."];

it.each([
  ["alone", [MESSAGE], MESSAGE],
  ["after a wrapper's lines", ["chown: /vault/config: Read-only file system", "starting", MESSAGE], MESSAGE],
  ["on two lines", WRAPPED, WRAPPED.join(" ")],
  ["above advice", [MESSAGE, "", "See the manual."], MESSAGE],
])("quotes an exit text of no known form %s, and counts each attempt", (_title, attempt, cause) => {
  const text = expect.stringContaining(cause);
  const exits = [attempt, [...attempt, ...attempt]].map((lines) => lastExit(summarize(lines)));

  expect(exits).toMatchObject([{ text }, { text }]);
  expect(exits.map(failsToStart)).toEqual([false, true]);
});

it("keeps nothing of a private key that a wrapper prints", () => {
  const body = "MIIEvQIBADANBgkqhkiG9w0BAQEFAASCBKcwggSjAgEAAoIBAQC7VJTUt9Us8cKj";
  const summary = summarize(["-----BEGIN PRIVATE KEY-----", body, `x${body}`, "dGFpbA==", "-----END PRIVATE KEY-----"]);

  expect(JSON.stringify(summary)).not.toMatch(/MIIEv|dGFpb/u);
});
