import { rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { createTokenSource } from "../../src/vault/cluster-tokens.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { textWith } from "../support/text-matchers.ts";

describe("a token from a file", () => {
  it("is read again when the file changed, by writing or by swapping", async () => {
    await using directory = await temporaryDirectory();
    const file = join(directory.path, "token");
    const source = createTokenSource({ file }, {});

    await writeFile(file, "s.first\n");
    expect((await source.read()).reveal()).toBe("s.first");
    await writeFile(file, "s.second-is-longer\n");
    expect((await source.read()).reveal()).toBe("s.second-is-longer");
    await writeFile(join(directory.path, "next"), "s.third-is-longer!\n");
    await rename(join(directory.path, "next"), file);
    expect((await source.read()).reveal()).toBe("s.third-is-longer!");
  });

  it("fails with what to do when the file is missing or empty, and recovers", async () => {
    await using directory = await temporaryDirectory();
    const file = join(directory.path, "token");
    const source = createTokenSource({ file }, {});

    await expect(source.read()).rejects.toMatchObject({
      reason: "denied",
      message: textWith(file, "no such file", "create"),
    });
    await writeFile(file, "\n");
    await expect(source.read()).rejects.toMatchObject({
      reason: "denied",
      message: textWith(file, "empty", "write"),
    });
    await writeFile(file, "token: s.token\n");
    await expect(source.read()).rejects.toMatchObject({
      reason: "denied",
      message: `cannot read the secret from file ${file}: it holds more than a token; write only the token into it, without spaces`,
    });
    await rm(file);
    await writeFile(file, "s.token");
    expect((await source.read()).reveal()).toBe("s.token");
  });
});

describe("a token from the environment", () => {
  it("is what the variable holds", async () => {
    expect((await createTokenSource({ env: "TOKEN" }, { TOKEN: " s.token\n" }).read()).reveal()).toBe("s.token");
  });

  it.each([{}, { TOKEN: "" }])("fails when the variable is not set: %j", async (env) => {
    await expect(createTokenSource({ env: "TOKEN" }, env).read()).rejects.toMatchObject({
      reason: "denied",
      message: expect.stringContaining("cannot read the secret from variable TOKEN: "),
    });
  });
});
