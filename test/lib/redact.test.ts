import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { findSecretsInText } from "../../src/lib/document/read-document.ts";
import { findSecret, redact } from "../../src/lib/secret.ts";

const mixed = (length: number) => "Ab1Cd2Ef3Gh4Ij5Kl6Mn7Op8Qr9St0Uv".repeat(4).slice(0, length);
const header = `eyJ${mixed(20)}`;

/** Secrets of every form, put together so that no scanner takes this file for a leak. */
const secrets = [
  { name: "Vault token", form: "a Vault service token", text: `hvs.${mixed(90)}` },
  { name: "Vault token", form: "a Vault batch token", text: `hvb.${mixed(90)}` },
  { name: "Vault token", form: "a Vault recovery token", text: `hvr.${mixed(90)}` },
  { name: "Vault token", form: "an OpenBao service token", text: `s.${mixed(24)}` },
  { name: "Vault token", form: "an OpenBao token of a namespace", text: `s.${mixed(24)}.${mixed(6)}` },
  { name: "Vault token", form: "an OpenBao batch token", text: `b.${mixed(120)}` },
  { name: "Slack token", form: "a bot token", text: `xoxb-1234567890-${mixed(24)}` },
  { name: "Slack token", form: "an app-level token", text: `xapp-1-A0123456789-1234567890-${mixed(40)}` },
  { name: "Slack token", form: "a browser's token", text: `xoxc-1234567890-${mixed(24)}` },
  { name: "Slack token", form: "a browser's cookie", text: `xoxd-${mixed(40)}` },
  { name: "Slack hook", form: "a webhook", text: ["hooks.slack.com", "services", "T012", "B012", mixed(24)].join("/") },
  {
    name: "Slack hook",
    form: "a response URL",
    text: ["hooks.slack.com", "actions", "T012", "12", mixed(24)].join("/"),
  },
  {
    name: "private key",
    form: "a private key",
    text: `-----BEGIN EC PRIVATE KEY-----\n${mixed(64)}\n-----END EC PRIVATE KEY-----`,
  },
  { name: "private key", form: "a private key that was cut off", text: `-----BEGIN PRIVATE KEY-----\n${mixed(64)}` },
  { name: "JWT", form: "a service account's token", text: `${header}.${header}.${mixed(43)}` },
  { name: "key share", form: "a share of 33 bytes in base64", text: mixed(44) },
  { name: "key share", form: "a key of 32 bytes in base64", text: `${mixed(43)}=` },
  { name: "key share", form: "a share with slashes", text: `${mixed(20)}/${mixed(10)}+${mixed(12)}` },
  { name: "key share", form: "a share of 33 bytes in hex", text: "0f1e2d3c4b5a".repeat(6).slice(0, 66) },
  { name: "key share", form: "a key of 32 bytes in hex", text: "0F1E2D3C4B5A".repeat(6).slice(0, 64) },
];

const surroundings = [
  { place: "alone", around: (text: string) => text },
  { place: "in a sentence", around: (text: string) => `the key is ${text}, keep it.` },
  { place: "in JSON", around: (text: string) => JSON.stringify({ key: text }) },
  { place: "as an assignment", around: (text: string) => `VAULT_SECRET=${text}` },
  { place: "in backquotes", around: (text: string) => `\`${text}\`` },
];

const cases = secrets.flatMap((secret) => surroundings.map((surrounding) => ({ ...secret, ...surrounding })));

describe("findSecret", () => {
  it.each(cases)("finds $form $place", ({ text, name, around }) => {
    expect(findSecret(around(text))).toBe(name);
  });

  it.each([
    { name: "a sentence", text: "vault-2 is sealed: 1 of 3 key shares given" },
    { name: "an address", text: "https://vault-0.vault-internal.example:8200/v1/sys/health?standbyok=true" },
    { name: "a cluster id", text: "8a1b2c3d-1111-2222-3333-444455556666" },
    { name: "a token's accessor", text: mixed(24) },
    { name: "a lease's id of 44 characters", text: `database/creds/shop/${mixed(24)}` },
    { name: "a hashed accessor", text: `hmac-sha256:${"0f1e2d3c".repeat(8)}` },
    { name: "a certificate's serial number", text: "3a:0f:".repeat(10).slice(0, -1) },
    { name: "the lease of a login", text: `auth/approle/login/h${"0f1e2d3c".repeat(8)}` },
    { name: "a commit", text: "0f1e2d3c4b5a69788796a5b4c3d2e1f00f1e2d3c" },
    { name: "a path of 44 small letters", text: "/sys/leases/lookup/database/creds/reporting/a".slice(1) },
    { name: "a certificate", text: "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----" },
    { name: "a package's integrity", text: `sha512-${mixed(86)}==` },
    { name: "a file of settings", text: "settings.abcdefghijklmnopqrstuvwxyz" },
    { name: "a name that ends in s", text: "metrics.AbcdefghijklmnopqrstuvwxyZ" },
  ])("finds nothing in $name", ({ text }) => {
    expect(findSecret(text)).toBeUndefined();
  });
});

describe("a secret that only its label gives away", () => {
  const uuid = "8a1b2c3d-1111-2222-3333-444455556666";

  it.each([
    ["password in a URL", "postgres://vault:", "s3cr%2Ft!", "@db:5432/orders"],
    ["password in a URL", "redis://:", "with@inside", "@cache"],
    ["password in a URL", '{"url":"https://me:', "123456", '@wiki.example","mail":"a@b.example"}'],
    ["secret id", "vault write auth/approle/login secret_id=", uuid, ""],
    ["secret id", "secret_id             ", uuid, `\nsecret_id_accessor    ${uuid}`],
    ["secret id", String.raw`{\"secret_id\": \"`, uuid, String.raw`\"}`],
    ["secret id", "the Secret ID is `", uuid, "`"],
    ["secret id", "VAULT_SECRET_ID=", uuid, ""],
    ["role id", "role_id: ", uuid, ""],
    ["one-time password", "generate-root -otp=", mixed(28), " -decode=-"],
    ["one-time password", "OTP           ", mixed(26), "\nOTP Length    26"],
  ])("is found and removed: a %s after %s", (kind, before, secret, after) => {
    expect(findSecret(before + secret + after)).toBe(kind);
    expect(redact(before + secret + after)).toBe(`${before}<redacted>${after}`);
  });

  it.each([
    "postgresql://{{username}}:{{password}}@db/orders",
    "postgresql://vault:xxxxx@db/orders",
    "http://user:password@proxy:3128",
    "https://ci:$TOKEN@git.example",
    "https://vault.example:8200,alice@example.org",
    "https://vault.example:8200?who=alice@example.org",
    "<https://vault.example:8200|alice@example.org>",
    '{"address":"https://vault.example:8200","mail":"alice@example.org"}',
    "oci://registry.example:5000/vault@sha256:0f1e",
    `request_id ${uuid}`,
    '-otp="$otp"',
  ])("is not seen in %s", (text) => {
    expect(redact(text)).toBe(text);
  });

  it("does not make a runbook or a configuration invalid", () => {
    expect(findSecretsInText("a.yaml", `url: https://me:made-up@wiki.example\nrole_id: ${uuid}`)).toEqual([]);
  });
});

describe("redact", () => {
  it.each(cases)("removes $form $place", ({ text, name, around }) => {
    const redacted = redact(around(text));

    expect(redacted).toContain(`<redacted ${name}>`);
    expect(redacted).not.toContain(text.slice(4, 24));
  });

  it("leaves a name alone in which a word ends like a token's prefix", () => {
    const path = "secret/archvs.production-payments-team";

    expect(redact(path)).toBe(path);
    expect(findSecret(path)).toBeUndefined();
  });

  it("refuses no runbook or configuration for such a name, whatever its letter case", () => {
    expect(findSecretsInText("a.yaml", "path: secret/archvs.Production-Payments-Team")).toEqual([]);
  });

  it.each(["%20", String.raw`\n`, "token_"])("removes a token of Vault that directly follows %s", (before) => {
    expect(redact(`${before}hvs.${mixed(30)}`)).toBe(`${before}<redacted Vault token>`);
  });

  it("keeps the text around a secret", () => {
    expect(redact(`token hvs.${mixed(30)} on vault-1`)).toBe("token <redacted Vault token> on vault-1");
  });

  it("removes every secret of a text", () => {
    expect(redact(secrets.map(({ text }) => text).join("\n"))).not.toMatch(/[A-Za-z0-9+/]{24}/u);
  });

  it("leaves nothing that findSecret would find, whatever stands beside the secrets", async () => {
    const glue = fc.oneof(
      fc.string({ maxLength: 4 }),
      fc.constantFrom("", " ", "/", "+", "=", "-", "_", ".", "\n", "eyJ", "s."),
    );
    const piece = fc.tuple(glue, fc.constantFrom(...secrets.map(({ text }) => text)), glue);

    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 6 }), (pieces) => {
        expect(findSecret(redact(pieces.flat().join("")))).toBeUndefined();
      }),
      { numRuns: 5000 },
    );
  });

  it("finds and removes every share that a cluster can hand out", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ minLength: 32, maxLength: 33 }).filter(looksRandom), (bytes) => {
        for (const text of [Buffer.from(bytes).toString("base64"), Buffer.from(bytes).toString("hex")]) {
          expect(redact(`share: ${text}`)).toBe("share: <redacted key share>");
        }
      }),
    );
  });

  it.each(["sha256:", "sha256: ", "SHA-256 ", "SHA-256: `", '"sha256": "'])(
    "leaves a digest behind %s, but no share of 33 bytes",
    (label) => {
      const hex = "0123456789abcdef".repeat(4);
      expect(redact(`${label}${hex}`)).toBe(`${label}${hex}`);
      expect(redact(`${label}${hex}01`)).toBe(`${label}<redacted key share>`);
      expect(redact(`${label}unknown, key ${hex}`)).toContain("<redacted key share>");
    },
  );

  it("leaves a digest that says what it is", () => {
    const digest = `sha256:${"0123456789abcdef".repeat(4)}`;
    expect(redact(`head ${digest}`)).toBe(`head ${digest}`);
    expect(redact(`head ${digest.slice("sha256:".length)}`)).toBe("head <redacted key share>");
  });
});

/** fast-check likes bytes such as 32 zeros, which nobody's key is and which have no small letters. */
function looksRandom(bytes: Uint8Array): boolean {
  return new Set(bytes).size > 16;
}
