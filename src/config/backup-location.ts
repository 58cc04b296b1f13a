import { resolve } from "node:path";
import { unescape } from "node:querystring";
import type { z } from "zod";
import { Interval } from "../runbook/schema.ts";
import { Backup } from "./sections/backup/backup.ts";

type Environment = Readonly<Record<string, string | undefined>>;
export type BackupEntry = z.input<typeof Backup>;
type BucketSettings = Pick<BackupEntry, "s3" | "gcs" | "azure">;

/** `root` is written as `BackupStorage.where` writes it. A key is taken literally, as the clouds' own programs do. */
type BucketUrl = { readonly root: string; readonly key: string; readonly settings: BucketSettings };

const BUCKET_SCHEMES = ["s3:", "gs:", "azure:"];

/** Undefined unless the URL begins with s3://, gs:// or azure://, and names a bucket. `settings` lists below `prefix`. */
export function parseBucketUrl(url: string, env: Environment, prefixOf = (_key: string) => ""): BucketUrl | undefined {
  const [written = "", , bucket = "", ...path] = url.split("/");
  const scheme = written.toLowerCase();
  const container = scheme === "azure:" ? (path.shift() ?? "") : undefined;
  if (!BUCKET_SCHEMES.includes(scheme) || bucket === "" || container === "") return undefined;
  const key = path.join("/");
  const [root, prefix] = [`${scheme}//${bucket}/`, prefixOf(key)];
  if (container !== undefined)
    return { root: `${root}${container}/`, key, settings: { azure: { account: bucket, container, prefix } } };
  if (scheme === "gs:") return { root, key, settings: { gcs: { bucket, prefix } } };
  return { root, key, settings: { s3: { bucket, prefix, ...s3ServerOf(env) } } };
}

function s3ServerOf(env: Environment): Partial<NonNullable<BackupEntry["s3"]>> {
  const region = env["AWS_REGION"] || env["AWS_DEFAULT_REGION"];
  const endpoint = env["AWS_ENDPOINT_URL_S3"] || env["AWS_ENDPOINT_URL"];
  return { ...(region && { region }), ...(endpoint && { endpoint, forcePathStyle: true }) };
}

/** A blob's URL without a shared access signature needs a login, like `azure://ACCOUNT/CONTAINER/BLOB`. */
export function withAzureScheme(url: string): string {
  const [, account, path = ""] = /^https:\/\/([a-z0-9]+)\.blob\.core\.windows\.net\/([^?]*)$/u.exec(url) ?? [];
  return account === undefined ? url : `azure://${account}/${unescape(path)}`;
}

const FORMS = "write a directory, s3://BUCKET/FOLDER, gs://BUCKET/FOLDER or azure://ACCOUNT/CONTAINER/FOLDER";

/** A URL's path is a folder, so that `prod` does not also take the backups in `prod-2`. */
const asFolder = (key: string): string => (key === "" || key.endsWith("/") ? key : `${key}/`);

/**
 * The entry of `clusters[].backups` for a directory or a bucket's URL, or why there is none. The reason never repeats the
 * location, because a URL may hold a secret.
 */
export function backupEntryAt(location: string, env: Environment): BackupEntry | string {
  const text = withAzureScheme(location.trim());
  if (!/^[a-z][a-z0-9+]*:\//iu.test(text)) return { name: "default", directory: resolve(text) };
  const bucket = /[?#@*]/u.test(text) ? undefined : parseBucketUrl(text, env, asFolder);
  if (bucket === undefined) return FORMS;
  const entry = { name: "default", ...bucket.settings };
  const [issue] = Backup.safeParse(entry).error?.issues ?? [];
  return issue === undefined ? entry : `${issue.path.join(".")}: ${issue.message}`;
}

export function whyNotInterval(text: string): string | undefined {
  return Interval.safeParse(text.trim()).success ? undefined : "write a duration with its unit, such as 6h or 1d";
}
