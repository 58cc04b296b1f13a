import { z } from "zod";

/** A secret comes from a file (read again when it changes) or a variable, never from the configuration itself. */
export const SecretSource = z.union([
  z.strictObject({
    file: z.string().min(1).describe("File that holds the secret; leading and trailing white space is ignored."),
  }),
  z.strictObject({ env: z.string().min(1).describe("Environment variable that holds the secret.") }),
]);
export type SecretSource = z.infer<typeof SecretSource>;

/**
 * Picks the union's variant by the key that is present, so that a mistake gives one message instead of one per variant.
 */
export function chooseSecretSource(union: z.ZodUnion, value: unknown): z.core.$ZodType | string | undefined {
  if (union.options !== SecretSource.options) return undefined;
  const [fromFile, fromEnv] = SecretSource.options;
  const isMap = typeof value === "object" && value !== null && !Array.isArray(value);
  if (isMap && Object.hasOwn(value, "file")) return fromFile;
  if (isMap && Object.hasOwn(value, "env")) return fromEnv;
  return "{ file: … } or { env: … }, never the secret itself";
}

const HttpUrl = z
  .url({ protocol: /^https?$/u, abort: true })
  .refine(
    (text) => !/[?#]/u.test(text),
    "it has a query or fragment, and paths are appended to it; end it before the ? or #",
  );

export function hasUserinfo(address: string): boolean {
  const { username = "", password = "" } = URL.parse(address) ?? {};
  return username !== "" || password !== "";
}

/** An http(s) address without user, password, query or fragment: they may hold secrets, and errors show the address. */
export const BaseUrl = HttpUrl.refine(
  (text) => !hasUserinfo(text),
  "it has a user or password, which would be shown in errors and links; remove them",
);

/** Also refuses a path that matches `mistake`, which people tend to copy from a browser or a curl example. */
export function baseUrlWithout(mistake: RegExp, advice: string): typeof BaseUrl {
  return BaseUrl.refine((text) => !mistake.test(new URL(text).pathname), advice);
}

/** A node's API address without `/v1`. It includes the path of a proxy, such as `/vault`. */
export const NodeAddress = baseUrlWithout(
  /^\/ui\/|\/(?:v1|v1\/sys\/.*|ui|ui\/vault\/.*)\/*$/u,
  "it points into the API or the web UI, and sealwatch appends /v1 itself; end it before /v1 or /ui",
);

export const LowerCaseName = z.string().regex(/^[a-z0-9][a-z0-9._-]*$/u, "a lower-case name");

export const KubernetesName = z
  .string()
  .regex(/^[a-z0-9](?:[a-z0-9.-]*[a-z0-9])?$/u, "the name alone, of lower-case letters, digits, hyphens and dots");

/** How a node's certificate is verified, and the client certificate that sealwatch presents. */
export const Tls = z.strictObject({
  caFile: z.string().optional().describe("PEM file of the CA; default: the system's."),
  certFile: z.string().optional().describe("PEM file of sealwatch's client certificate."),
  keyFile: z.string().optional().describe("PEM file of the client certificate's key."),
  serverName: z
    .string()
    .optional()
    .describe("Name to expect in the node's certificate instead of the host in its address."),
});
