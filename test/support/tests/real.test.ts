import { expect, it } from "@jest/globals";
import { requireBinary } from "../binaries.ts";
import { describeWith } from "../real.ts";

it("a file of npm test cannot request a server", () => {
  expect(() => describeWith(["openssl", "vault"], "a suite", () => {})).toThrow("npm test cannot use vault; call this");
});

it("requireBinary names the way to get a program that is not there", () => {
  process.env["PATH"] = "";

  expect(() => requireBinary("amtool")).toThrow(
    "cannot find amtool on this machine; apt-get install prometheus-alertmanager",
  );
});
