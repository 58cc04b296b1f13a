/** The prefix of a value that an audit device has hashed. */
export const HASH_PREFIX = "hmac-sha256:";

/** The time of the entry; NaN if it has none. */
export function timeOf(entry: AuditEntry): number {
  const time = entry.time ?? entry["@timestamp"];
  return typeof time === "string" ? Date.parse(time) : Number.NaN;
}

type Fields<K extends string> = { readonly [key in K]?: unknown };

/** A token as an audit device writes it. */
export type EntryAuth = Fields<
  | "client_token"
  | "accessor"
  | "display_name"
  | "entity_id"
  | "policies"
  | "identity_policies"
  | "metadata"
  | "token_ttl"
  | "token_issue_time"
  | "token_type"
  | "num_uses"
  | "remaining_uses"
> & { readonly policy_results?: Fields<"allowed" | "granting_policies"> | null };

export type WrapInfo = Fields<"wrapped_accessor" | "accessor" | "token" | "ttl">;

/**
 * The JSON of one audit record. It is UNTRUSTED, and any field may be missing. Never keep an entry, because a `log_raw`
 * device writes secrets into it. A shipper that parsed the record may have moved its time to `@timestamp`.
 */
export type AuditEntry = Fields<"time" | "@timestamp" | "type" | "error"> & {
  readonly auth?: EntryAuth | null;
  readonly request?:
    | (Fields<
        | "id"
        | "operation"
        | "path"
        | "mount_point"
        | "mount_type"
        | "client_token"
        | "client_token_accessor"
        | "remote_address"
        | "remote_port"
        | "data"
      > & { readonly namespace?: Fields<"path"> | null })
    | null;
  /** HashiCorp Vault leaves out an empty response. A response that was too long to be read has empty `data`. */
  readonly response?:
    | (Fields<"data" | "mount_type" | "warnings"> & {
        readonly auth?: EntryAuth | null;
        readonly secret?: Fields<"lease_id"> | null;
        readonly wrap_info?: WrapInfo | null;
      })
    | null;
};
