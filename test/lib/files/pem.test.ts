import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { createCertificateAuthority, type Certificate } from "../../../src/demo/openbao/certificates.ts";
import { parsePems, readPemTexts, type TlsFiles } from "../../../src/lib/files/tls-files.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../../support/temporary-directory.ts";

const parse = (files: TlsFiles) => parsePems(files, readPemTexts(files));
const openssl = (...args: string[]): Buffer => execFileSync("openssl", args);

describeWith(["openssl"], "PEM files", () => {
  let directory: TemporaryDirectory;
  let ours: Certificate;
  let other: Certificate;
  let pem: string;

  beforeAll(async () => {
    directory = await temporaryDirectory();
    const authority = await createCertificateAuthority(directory.path, "ours");
    [ours, other] = [await authority.issue("ours"), await authority.issue("other")];
    pem = readFileSync(ours.certFile, "utf8");
  });
  afterAll(async () => await directory[Symbol.asyncDispose]());

  const saved = (content: string | Buffer): string => {
    const file = join(directory.path, "saved.pem");
    writeFileSync(file, content);
    return file;
  };

  it.each<[string, () => string | Buffer]>([
    ["indented, as copied out of YAML", () => pem.replaceAll(/^/gmu, "    ")],
    ["on one line, as a variable of a shell leaves it", () => pem.replaceAll("\n", " ")],
    ["with a byte-order mark and the line ends of Windows", () => `\uFEFF${pem.replaceAll("\n", "\r\n")}`],
    ["in UTF-16", () => Buffer.from(`\uFEFF${pem}`, "utf16le")],
    ["below a comment in Windows-1252", () => Buffer.from(`friendlyName: Müller\n${pem}`, "latin1")],
    ["behind its key", () => readFileSync(ours.keyFile, "utf8") + pem],
  ])("give a certificate that is %s", (_, content) => {
    expect(parse({ caFile: saved(content()) })).toMatchObject({ ok: true, ca: pem });
  });

  it("give both certificates of two files that were joined without a newline", () => {
    const second = readFileSync(other.certFile, "utf8");
    expect(parse({ caFile: saved(pem.trimEnd() + second) })).toMatchObject({ ok: true, ca: pem + second });
  });

  it.each<[string, () => string | Buffer, string]>([
    ["a key", () => readFileSync(ours.keyFile), "holds a private key and no certificate"],
    ["PKCS#7", () => openssl("crl2pkcs7", "-nocrl", "-certfile", ours.certFile), "openssl pkcs7 -print_certs"],
    ["DER", () => openssl("x509", "-in", ours.certFile, "-outform", "der"), "is not PEM; convert DER"],
    ["half a certificate", () => pem.slice(0, 200), "holds no certificate that can be read"],
    [
      "a certificate without its second line",
      () => pem.replace(/\n.*\n/u, "\n"),
      "holds no certificate that can be read",
    ],
    ["nothing", () => "\n", "is empty"],
  ])("are refused as a CA when they hold %s", (_, content, says) => {
    expect(parse({ caFile: saved(content()) })).toEqual({
      ok: false,
      problems: [{ key: "caFile", message: expect.stringContaining(says) }],
    });
  });

  it.each<[string, () => string | Buffer, string]>([
    ["the certificate", () => pem, "holds no private key"],
    ["another certificate's key", () => readFileSync(other.keyFile), "holds the key of another certificate"],
    ["an encrypted key", () => openssl("pkey", "-in", ours.keyFile, "-aes256", "-passout", "pass:test"), "passphrase"],
  ])("are refused as a key when they hold %s", (_, content, says) => {
    expect(parse({ certFile: ours.certFile, keyFile: saved(content()) })).toEqual({
      ok: false,
      problems: [{ key: "keyFile", message: expect.stringContaining(says) }],
    });
  });
});
