import { createPrivateKey } from "node:crypto";
import type { ConfigReaders } from "../../src/config/readers.ts";

/** An environment with everything that the good configuration names. */
export const env = {
  VAULT_OPERATOR_TOKEN: "operator",
  SLACK_APP_TOKEN: "app",
  SLACK_BOT_TOKEN: "bot",
  ALERTMANAGER_TOKEN: "alertmanager",
  EMPTY: "",
  SEVERAL_LINES: "one\ntwo",
};

const CERTIFICATE = `-----BEGIN CERTIFICATE-----
MIIBNDCB56ADAgECAhQg0cCRbX4BEzVX9s9+78pNdcyX9jAFBgMrZXAwDzENMAsG
A1UEAwwEdGVzdDAgFw0yNjEyMjUxODIyNTFaGA8yMTI2MTIwMTE4MjI1MVowDzEN
MAsGA1UEAwwEdGVzdDAqMAUGAytlcAMhADtqJ7zOtqQtYqOo0CpvDXNlMhV3HeJD
pjrASKGLWdopo1MwUTAdBgNVHQ4EFgQUjDDJfn/VRgzjuWLbTNdYee7Nir0wHwYD
VR0jBBgwFoAUjDDJfn/VRgzjuWLbTNdYee7Nir0wDwYDVR0TAQH/BAUwAwEB/zAF
BgMrZXADQQA9SUwHaqV5xW8GTvsIU1DwYR/Fcn0P4FdyFFEk6L33glgB4eeTVTqW
9aZ7cXg39uas+IDWEjNR78jN9/9HjXoE
-----END CERTIFICATE-----
`;

/** The certificate's key: Ed25519 of 32 zero bytes. */
const KEY = createPrivateKey({
  key: Buffer.from(`302e020100300506032b657004220420${"00".repeat(32)}`, "hex"),
  format: "der",
  type: "pkcs8",
}).export({ type: "pkcs8", format: "pem" });

/** A disk that holds these files and directories and nothing else; `texts` adds or removes files. */
export function fakeDisk(texts: Readonly<Record<string, string | undefined>> = {}): ConfigReaders {
  const files: Readonly<Record<string, string | undefined>> = {
    "/etc/sealwatch/ca.pem": `${CERTIFICATE}${KEY}`,
    "/run/secrets/vault-token": "reader\n",
    ...texts,
  };
  const read = (file: string): string => {
    const text = files[file];
    if (text === undefined) throw Object.assign(new Error(`no ${file}`), { code: "ENOENT" });
    return text;
  };
  return {
    readText: async (file) => await Promise.resolve(read(file)),
    readPem: read,
    isDirectory: async (path) => await Promise.resolve(["/", "/backups/prod"].includes(path)),
    isProgram: async (path) => await Promise.resolve(path === "/usr/bin/ssh"),
    exists: async (path) => await Promise.resolve(files[path] !== undefined),
    isWritable: async () => await Promise.resolve(false),
  };
}
