/** What people reported publicly: the name of each report here, and where it stands. */
export const REPORTS = {
  V1: ["https://github.com/hashicorp/vault/issues/32099", "https://github.com/hashicorp/vault/issues/31732"],
  V2: ["https://github.com/hashicorp/vault/issues/31933", "https://github.com/hashicorp/vault/issues/28880"],
  V3: ["https://github.com/hashicorp/vault/issues/30480", "https://github.com/hashicorp/vault/issues/10361"],
  V4: ["https://github.com/hashicorp/vault/issues/2083", "https://github.com/hashicorp/vault/issues/2444"],
  V5: ["https://github.com/hashicorp/vault/issues/29033", "https://github.com/hashicorp/consul/issues/22064"],
  V6: [
    "https://discuss.hashicorp.com/t/hcsec-2026-08-vault-vulnerable-to-denial-of-service-via-unauthenticated-root-token-generation-rekey-operations/77345",
  ],
  V7: ["https://github.com/hashicorp/vault/issues/19952"],
  V8: ["https://github.com/hashicorp/vault/issues/30866"],
  V9: ["https://github.com/openbao/openbao-helm/issues/128", "https://github.com/hashicorp/vault/issues/15258"],
  V10: ["https://github.com/hashicorp/vault/issues/10620", "https://github.com/hashicorp/vault/issues/20336"],
  V11: ["https://github.com/Smana/cloud-native-ref/pull/1787", "https://github.com/hashicorp/vault/issues/10549"],
  V12: ["https://github.com/hashicorp/vault/issues/9651", "https://github.com/hashicorp/vault/issues/26644"],
  V13: ["https://github.com/hashicorp/vault/issues/12923", "https://github.com/hashicorp/vault/issues/32116"],
  V14: ["https://github.com/hashicorp/vault/issues/4462", "https://github.com/hashicorp/vault/issues/4156"],
} as const satisfies Readonly<Record<string, readonly string[]>>;

/** One of them. */
export type ReportName = keyof typeof REPORTS;
