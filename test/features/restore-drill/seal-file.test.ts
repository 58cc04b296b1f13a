import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { LOCAL_NAMES } from "../../../src/features/restore-drill/local/local-server.ts";
import { readSealFile, type SealFile } from "../../../src/features/restore-drill/seal-file.ts";
import { createServerLog } from "../../../src/features/restore-drill/server-log.ts";
import { silentLogger } from "../../../src/lib/logger.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

async function read(text: string): Promise<SealFile> {
  await using directory = await temporaryDirectory();
  await writeFile(join(directory.path, "seal.hcl"), text);
  return await readSealFile(join(directory.path, "seal.hcl"));
}

const TRANSIT = 'seal "transit" {\n  address = "https://kms:8200" # }\n  token = "canary-token"\n}\n';

describe("the seal file", () => {
  it.each([
    ["a stanza", TRANSIT, ["transit"]],
    ["Windows' marks and line ends", `\uFEFF${TRANSIT.replaceAll("\n", "\r\n")}`, ["transit"]],
    [
      "other parts in comments",
      `# storage "raft" {\n/* listener "tcp" {\n} */\nseal awskms {} // ui = true`,
      ["awskms"],
    ],
    ["a heredoc", 'seal "transit" {\n tls_ca_cert_bytes = <<EOF\n} storage {\nEOF\n}', ["transit"]],
    ["two seals", `enable_multiseal = true\n${TRANSIT}seal "awskms" { priority = 2 }`, ["transit", "awskms"]],
  ])("may have %s", async (_what, text, types) => {
    expect((await read(text)).types).toEqual(types);
  });

  it.each([
    [`${TRANSIT}storage "raft" { retry_join { leader_api_addr = "https://vault-0:8200" } }`, "more than the seal"],
    [`ui = true\n${TRANSIT}`, "more than the seal"],
    ["", "no seal stanza"],
    ["canary-token", "no seal stanza"],
  ])("is refused without being quoted if it is %j", async (text, why) => {
    const message = await read(text).catch(String);
    expect(message).toContain(why);
    expect(message).not.toContain("canary-token");
  });

  it("keeps its secrets out of what the server says about it", async () => {
    const log = createServerLog((await read(TRANSIT)).secrets, LOCAL_NAMES, silentLogger);
    log.read("Error configuring seal: https://kms:8200 refuses");
    log.read("* the token canary-token");
    expect(log.observe().error).toContain('"Error configuring seal: https://kms:8200 refuses * the token <redacted>"');
  });
});
