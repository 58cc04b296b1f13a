import { z } from "zod";
import type { HeaderValue, HttpSettings } from "../../lib/http-settings.ts";
import { isSecretName } from "../secret-name.ts";
import { SecretSource, hasUserinfo } from "./values.ts";

const PemFile = z.string().min(1).optional();

const SecretHeader = z.strictObject({
  file: z.string().min(1).optional().describe("File that holds the secret."),
  env: z.string().min(1).optional().describe("Environment variable that holds the secret."),
  prefix: z.string().default("").describe('Text before the secret, like "Bearer ".'),
});

export const Headers = z
  .record(z.string().regex(/^[\w-]+$/u, "the name of a header, like X-Api-Key"), z.union([z.string(), SecretHeader]))
  .describe('Each is a fixed text, or a secret: `{ file: …, prefix: "Bearer " }` or `{ env: … }`.');

const ProxyName = z
  .string()
  .refine(
    (text) => text === "none" || text === "environment" || (/^https?:\/\//u.test(text) && URL.canParse(text)),
    "none, environment, or an address like http://proxy.example.org:3128",
  )
  .refine(
    (text) => !hasUserinfo(text),
    "it has a user or password; keep the whole address as a secret: { file: … } or { env: … }",
  );

/** The keys that say how a service is reached. `proxy` is the service's default, which its client applies. */
export function connectionKeys(proxy: "none" | "environment") {
  return {
    caFile: PemFile.describe("PEM file of the CA; default: the system's."),
    certFile: PemFile.describe("PEM file of a client certificate."),
    keyFile: PemFile.describe("PEM file of that certificate's key."),
    proxy: z
      .union([ProxyName, SecretSource])
      .optional()
      .describe(`\`none\`, \`environment\` (\`HTTPS_PROXY\`), or a proxy's address; default: \`${proxy}\`.`),
  };
}

/** All keys of `HttpSettings`. A section that has some of them is refined with `checkHttpClient`. */
export const HTTP_CLIENT_KEYS = {
  token: SecretSource.optional().describe("Bearer token that is sent with every request."),
  basicAuth: z
    .strictObject({
      username: z
        .string()
        .regex(/^[^:]+$/u, "a name without a colon")
        .describe("User name."),
      password: SecretSource.describe("Its password."),
    })
    .optional()
    .describe("Basic authentication, instead of `token`."),
  headers: Headers.optional(),
  ...connectionKeys("none"),
};

export function checkHttpClient(settings: HttpSettings, context: z.RefinementCtx): void {
  for (const [path, message] of httpClientMistakes(settings))
    context.addIssue({ code: "custom", path: [...path], message });
}

export function* httpClientMistakes(settings: HttpSettings): Generator<readonly [readonly string[], string]> {
  const { token, basicAuth, headers = {}, certFile, keyFile } = settings;
  if (token !== undefined && basicAuth !== undefined)
    yield [["basicAuth"], "it cannot be sent together with token; remove one of them"];
  if ((certFile === undefined) !== (keyFile === undefined))
    yield [[], "a client certificate needs both certFile and keyFile"];
  for (const [name, value] of Object.entries(headers)) {
    const isTaken = name.toLowerCase() === "authorization" && (token ?? basicAuth) !== undefined;
    const mistake = isTaken ? "token or basicAuth sets this header; remove one of them" : headerMistake(name, value);
    if (mistake !== undefined) yield [["headers", name], mistake];
  }
}

function headerMistake(name: string, value: HeaderValue): string | undefined {
  if (/^(?:host|content-length|transfer-encoding|connection)$/iu.test(name)) return "sealwatch sets this header itself";
  if (!/^[ -~]*$/u.test(typeof value === "string" ? value : value.prefix)) return "a header holds only plain ASCII";
  if (typeof value !== "string")
    return (value.file === undefined) === (value.env === undefined)
      ? "give the secret's `file` or its `env`"
      : undefined;
  if (/^(?:(?:proxy-)?authorization|cookie)$/iu.test(name) || isSecretName(name))
    return 'the configuration never holds a secret; write { file: … } or { env: … }, if needed with prefix: "Bearer "';
  return undefined;
}
