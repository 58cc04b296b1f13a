type SecretSource = { readonly file: string } | { readonly env: string };

/** A fixed text, or a secret that is read from `file` or `env` for each request. */
export type HeaderValue =
  string | { readonly file?: string | undefined; readonly env?: string | undefined; readonly prefix: string };

/** How an outside service is reached: the keys that all of them share in the configuration. */
export type HttpSettings = {
  readonly token?: SecretSource | undefined;
  readonly basicAuth?: { readonly username: string; readonly password: SecretSource } | undefined;
  readonly headers?: Readonly<Record<string, HeaderValue>> | undefined;
  readonly caFile?: string | undefined;
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
  /** `none`, `environment` or an address, which may be kept as a secret. Default: `none`. */
  readonly proxy?: string | SecretSource | undefined;
};

export function headerSource({ file, env = "" }: Exclude<HeaderValue, string>): SecretSource {
  return file === undefined ? { env } : { file };
}
