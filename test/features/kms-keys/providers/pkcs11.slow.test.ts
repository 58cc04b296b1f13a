import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { openKey } from "../../../../src/features/kms-keys/open-keys.ts";
import { KmsKey } from "../../../../src/features/kms-keys/config.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { kmsContract, readOnce } from "../../../support/contracts/kms.contract.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { isRunning } from "../../../support/is-running.ts";
import { describeWith } from "../../../support/real.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";

const LIBRARY = "/usr/lib/softhsm/libsofthsm2.so";
const PIN = "canary-pin";

describeWith(["softhsm", "pkcs11-tool"], "a key in SoftHSM", () => {
  let directory: Awaited<ReturnType<typeof temporaryDirectory>>;
  let environment: Record<string, string>;
  const asOwner = async (pin: string, ...args: string[]) => {
    const login = ["--module", LIBRARY, "--token-label", "vault hsm", "--login", "--pin", pin];
    await promisify(execFile)(requireBinary("pkcs11-tool"), [...login, ...args], { env: environment });
  };
  const open = (more: object) => {
    const pkcs11 = { library: LIBRARY, program: requireBinary("pkcs11-tool"), tokenLabel: "vault hsm", environment };
    return openKey(KmsKey.parse({ name: "unseal", pkcs11: { ...pkcs11, ...more } }), { env: {} });
  };
  const script = async (name: string, body: string): Promise<string> => {
    await writeFile(join(directory.path, name), `#!/bin/sh\n${body}\n`, { mode: 0o700 });
    return join(directory.path, name);
  };

  beforeAll(async () => {
    directory = await temporaryDirectory();
    const settings = join(directory.path, "softhsm2.conf");
    await writeFile(settings, `directories.tokendir = ${directory.path}\n`);
    environment = { SOFTHSM2_CONF: settings };
    const token = ["--init-token", "--free", "--label", "vault hsm", "--pin", PIN, "--so-pin", PIN];
    await promisify(execFile)(requireBinary("softhsm"), token, { env: environment });
    await asOwner(PIN, "--keypairgen", "--key-type", "rsa:2048", "--label", "pair");
    await asOwner(PIN, "--keygen", "--key-type", "aes:32", "--label", "secret", "--private", "--sensitive");
  });
  afterAll(async () => await directory[Symbol.asyncDispose]());

  kmsContract({
    keyThatIs: async (situation) =>
      open({
        keyLabel: situation === "missing" ? "pai" : "pair",
        ...(situation === "unreachable" && { tokenLabel: "vault" }),
      }),
    never: ["disabled", "pending-deletion", "denied", "throttled", "forbidden"],
    hasRoundTrip: false,
  });

  it("is never called enabled when only its token was seen", async () => {
    expect(await readOnce(open({}))).toMatchObject({
      condition: "unknown",
      hasFailure: false,
      says: "Key unseal (PKCS#11) is in an unknown state; its token is present, but the key is not looked for without a login.",
    });
  });

  it("says what to do about a key that the token hides until a login", async () => {
    expect((await readOnce(open({ keyLabel: "secret" }))).says).toContain("leave pkcs11.keyLabel out");
  });

  it("reports another program's wrong PIN at every read, because it never logs in itself", async () => {
    await expect(asOwner("wrong-pin", "--list-objects")).rejects.toThrow("CKR_PIN_INCORRECT");
    const key = open({ keyLabel: "pair" });

    for (const { says } of [await readOnce(key), await readOnce(key)]) expect(says).toContain("a wrong PIN was given");
  });

  it("is unavailable when the PIN is locked, which SoftHSM never does, so the tool's list is edited", async () => {
    const edit = "/bin/sed 's/token initialized/&, user PIN locked/'";
    const program = await script("locked", `${requireBinary("pkcs11-tool")} "$@" | ${edit}`);

    expect(await readOnce(open({ program }))).toMatchObject({ condition: "unavailable" });
  });

  it.each([
    { more: { program: "/nowhere/pkcs11-tool" }, condition: "unknown", words: "install OpenSC" },
    { more: { library: "/nowhere/hsm.so" }, condition: "unknown", words: "correct pkcs11.library" },
    { more: { environment: { SOFTHSM2_CONF: "/nowhere" } }, condition: "unreachable", words: "CKR_GENERAL_ERROR" },
  ])("says $words", async ({ more, condition, words }) => {
    expect(await readOnce(open(more))).toMatchObject({ condition, says: expect.stringContaining(words) });
  });

  it("kills a tool that hangs and ignores SIGTERM", async () => {
    const file = join(directory.path, "pid");
    const program = await script("hangs", `trap '' TERM; echo $$ >${file}; exec /bin/sleep 600`);
    const controller = new AbortController();
    const pending = open({ program }).describe(controller.signal);
    const pid = await waitFor(
      "its start",
      async () => Number(await readFile(file, "utf8").catch(() => "")) || undefined,
    );

    controller.abort();

    await expect(pending).rejects.toMatchObject({ reason: "timeout" });
    await waitFor("its end", async () => !isRunning(pid) || undefined);
  });
});
