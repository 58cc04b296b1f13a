import { DESTINATION_KINDS } from "../../src/config/sections/backup/backup.ts";
import { COLLECTORS } from "../../src/config/sections/exporter.ts";

/** One file a mistake in test/fixtures/config, with all that is said about it. */
export const invalidConfigs: readonly { readonly name: string; readonly findings: readonly string[] }[] = [
  {
    name: "invalid-access-duplicates",
    findings: [
      '9:53: another person has "alice@example.com" already; each oidc must be unique (duplicate-name)',
      '12:15: another group has "dba" already; each name must be unique (duplicate-name)',
    ],
  },
  {
    name: "invalid-access-issuer",
    findings: [
      '6:3: "audience" is missing; it must be text (missing-key)',
      '6:19: "issuer" ... an address ... "issuer.example" (invalid-value)',
      '6:43: "maxAge" ... at least 1s ... (invalid-value)',
      '6:49: unknown key "subject"; known: audience, caFile, certFile, groupsClaim, issuer, keyFile, maxAge, proxy, subjectClaim (unknown-key)',
    ],
  },
  {
    name: "invalid-access-issuer-in-the-clear",
    findings: ["6:19: ... https ... (unprotected-issuer)"],
  },
  {
    name: "invalid-access-no-source",
    findings: [
      "7:42: ... `access.oidc` (no-issuer)",
      "9:52: ... `slack` section (no-slack)",
      "9:70: ... `access.oidc` (no-issuer)",
    ],
  },
  {
    name: "invalid-access-nobody",
    findings: ['8:15: "slack:" ... (reserved-name)'],
  },
  {
    name: "invalid-access-two-ids-oidc",
    findings: ['7:15: ... "alice" ... `oidc`, or `oidc: none` (two-ids)'],
  },
  {
    name: "invalid-access-two-ids-slack",
    findings: ['8:15: ... "alice" ... `slack`, or `slack: none` (two-ids)'],
  },
  {
    name: "invalid-access-unknown-names",
    findings: [
      '7:45: there is no group "dbas"; did you mean "dba"? (unknown-name)',
      '9:45: there is no person "alise"; did you mean "alice"? (unknown-name)',
      '9:52: there is no person "bob"; known: alice (unknown-name)',
    ],
  },
  {
    name: "invalid-address-of-another-scheme",
    findings: ['4:35: "address" ... an address ... "ftp://vault-0.example:8200" (invalid-value)'],
  },
  {
    name: "invalid-address-without-scheme",
    findings: ['4:35: "address" ... an address ... "vault-0.example:8200" (invalid-value)'],
  },
  {
    name: "invalid-ca-file-missing",
    findings: ["5:20: ... /not/there.pem ... (ENOENT) ... (unreadable-file)"],
  },
  {
    name: "invalid-ca-file-not-pem",
    findings: ["5:20: ... /run/secrets/vault-token is not PEM ... (unreadable-file)"],
  },
  {
    name: "invalid-choices",
    findings: [
      "4:16: raft discovery ... `nodes` (choice)",
      "6:11: `token` ... `token` or `auth` (choice)",
      "8:15: `operatorToken` ... `operator` ... `operatorToken` ... (choice)",
      `10:9: a backup needs a destination: give \`${DESTINATION_KINDS.join("` or `")}\` (choice)`,
      "11:9: keep `directory` or `s3`: a backup has one destination (choice)",
      "12:27: `accessKeyId` and `secretAccessKey` ... both or neither (choice)",
    ],
  },
  { name: "invalid-cluster-name", findings: ['2:11: "name" must be a lower-case name, not "Prod EU" (invalid-value)'] },
  {
    name: "invalid-collector",
    findings: [
      `5:32: item 2 of "collectors" must be one of ${COLLECTORS.join(", ")}, not "rafts"; did you mean "raft"? (invalid-value)`,
    ],
  },
  {
    name: "invalid-duplicate-cluster",
    findings: ['5:11: another cluster has "prod" already; each name must be unique (duplicate-name)'],
  },
  { name: "invalid-duplicate-key", findings: ["6:1: ... (duplicate-key)"] },
  {
    name: "invalid-duplicate-node",
    findings: [
      '5:17: another node of this cluster has "vault-0" ... name ... (duplicate-name)',
      '5:35: another node of this cluster has "https://vault-0.example:8200" ... address ... (duplicate-name)',
    ],
  },
  {
    name: "invalid-duplicate-person",
    findings: ['8:40: another person has "U1" already; each slack must be unique (duplicate-name)'],
  },
  {
    name: "invalid-duplicate-probe",
    findings: ['6:13: another probe has "login" already; each name must be unique (duplicate-name)'],
  },
  { name: "invalid-empty", findings: ["1:1: the file must be a map, not nothing (invalid-value)"] },
  {
    name: "invalid-exec",
    findings: [
      '5:89: there is no cluster "prd"; did you mean "prod"? (unknown-cluster)',
      '6:13: another program has "restart" already; each name must be unique (duplicate-name)',
    ],
  },
  {
    name: "invalid-interval",
    findings: ['5:59: "interval" ... "daily" is not a duration ... (invalid-value)'],
  },
  { name: "invalid-no-clusters", findings: ['1:1: "clusters" is missing; it must be a list (missing-key)'] },
  {
    name: "invalid-prometheus",
    findings: [
      '5:8: "url" ... user or password ... (invalid-value)',
      '6:12: "timeout" ... at least 1s ... (invalid-value)',
      '8:13: "name" must be a lower-case name, not "Web Site" (invalid-value)',
      '9:25: "url" ... an address ... "ftp://login.example" (invalid-value)',
      '10:23: "url" ... basicAuth (invalid-value)',
      '10:66: unknown key "follow"; known: basicAuth, caFile, certFile, headers, keyFile, name, proxy, timeout, token, url (unknown-key)',
    ],
  },
  {
    name: "invalid-no-nodes",
    findings: ["2:5: ... `nodes` ... `discovery` (choice)"],
  },
  {
    name: "invalid-no-pause",
    findings: [
      '5:62: "refresh" ... at least 1s ... (invalid-value)',
      '6:36: "interval" ... at least 1s ... (invalid-value)',
    ],
  },
  {
    name: "invalid-postgres",
    findings: [
      '2:3: "host" is missing; it must be text (missing-key)',
      '3:11: "port" must be at most 65535 (invalid-value)',
      '4:15: "password" must be { file: … } or { env: … }, never the secret itself, not text (invalid-value)',
      '5:18: "mode" ... disable, require, verify-ca, verify-full, not "verify-fully" ... "verify-full"? (invalid-value)',
    ],
  },
  {
    name: "invalid-operator-role",
    findings: [
      '6:18: "tokenRole" ... without slashes ... "ops/sealwatch" (invalid-value)',
      '7:21: "policyPrefix" must be a lower-case prefix, like sealwatch-, not "Sealwatch-" (invalid-value)',
    ],
  },
  {
    name: "invalid-operator-without-auth",
    findings: ['4:5: "auth" is missing; it must be a map (missing-key)'],
  },
  {
    name: "invalid-report-drill",
    findings: ["7:19: ... drill ... `backups` only report ... (choice)"],
  },
  {
    name: "invalid-report-settings",
    findings: [
      '8:15: "take" ... `cronJob` only reports ... (invalid-value)',
      '9:17: "suffix" ... `cronJob` only reports ... (invalid-value)',
      '10:63: "opaque" ... `snapshotAuto` only reports ... (invalid-value)',
      '11:44: "name" ... letters, digits, underscores ... "*" (invalid-value)',
      '12:58: "name" ... lower-case letters, digits ... "cronjob/snapshot" (invalid-value)',
      '13:63: "verify" ... `snapshotAuto` only reports ... (invalid-value)',
    ],
  },
  {
    name: "invalid-role",
    findings: ['5:41: "role" ... viewer, responder, approver, admin, not "aprover" ... "approver"? (invalid-value)'],
  },
  {
    name: "invalid-secret-empty",
    findings: ["5:24: ... variable EMPTY ... empty ... (unreadable-secret)"],
  },
  {
    name: "invalid-secret-file-missing",
    findings: ["6:13: ... file /not/there ... no such file ... (unreadable-secret)"],
  },
  {
    name: "invalid-secret-in-place",
    findings: ['5:12: "token" must be { file: … } or { env: … }, never the secret itself, not text (invalid-value)'],
  },
  {
    name: "invalid-secret-misspelt-source",
    findings: ['5:12: "token" must be { file: … } or { env: … }, never the secret itself (invalid-value)'],
  },
  {
    name: "invalid-secret-of-several-lines",
    findings: ["5:24: ... variable SEVERAL_LINES ... several lines ... (unreadable-secret)"],
  },
  { name: "invalid-secret-of-two-sources", findings: ['5:40: unknown key "env"; known: file (unknown-key)'] },
  {
    name: "invalid-secret-token",
    findings: [
      '5:12: "token" must be { file: … } or { env: … }, never the secret itself, not text (invalid-value)',
      "5:12: ... Vault token ... rotate ... (secret-in-text)",
    ],
  },
  {
    name: "invalid-secret-variable-unset",
    findings: ["5:24: ... variable NOT_SET ... not set ... (unreadable-secret)"],
  },
  {
    name: "invalid-several",
    findings: [
      '2:5: "name" is missing; it must be text (missing-key)',
      '2:5: unknown key "nmae"; did you mean "name"? (unknown-key)',
      '5:15: "level" ... debug, info, warn, error, not "loud" (invalid-value)',
      '6:8: "store" must be a map, not text (invalid-value)',
      '7:22: "timeout" ... time ... unit ... not a number (invalid-value)',
    ],
  },
  {
    name: "invalid-slack-http",
    findings: [
      "5:1: mode http needs `signingSecret`; `appToken` is for mode socket (choice)",
      '10:15: there is no cluster "prd"; did you mean "prod"? (unknown-name)',
      "12:18: ... `escalateAfter` must be longer than `remindAfter` (choice)",
    ],
  },
  {
    name: "invalid-slack-ids",
    findings: [
      '8:12: "channel" must be a channel id ... "#vault-incidents" (invalid-value)',
      '9:21: "prod" must be a channel id ... "vault" (invalid-value)',
      '10:16: "connections" must be at most 4 (invalid-value)',
      '11:15: "escalateTo" ... (C…) ... (S…) ... (U…), not "@dba" (invalid-value)',
    ],
  },
  { name: "invalid-slack-without-app-token", findings: ["5:1: mode socket needs `appToken` (choice)"] },
  { name: "invalid-slack-without-channel", findings: ['5:1: "channel" is missing; it must be text (missing-key)'] },
  { name: "invalid-tab", findings: ["2:1: tabs are not allowed as indentation (yaml-syntax)"] },
  {
    name: "invalid-two-stores",
    findings: [
      "4:5: `path` ... `path` or `postgres` (choice)",
      "5:15: ... variable NOWHERE ... not set ... (unreadable-secret)",
      "6:20: ... /not/there.pem ... (ENOENT) ... (unreadable-file)",
    ],
  },
  {
    name: "invalid-unknown-key-in-node",
    findings: [
      '4:9: "address" is missing; it must be text (missing-key)',
      '4:26: unknown key "adress"; did you mean "address"? (unknown-key)',
    ],
  },
  { name: "invalid-unknown-key", findings: ['5:1: unknown key "listn"; did you mean "listen"? (unknown-key)'] },
  {
    name: "invalid-verify",
    findings: [
      '6:53: "budget" ... size ... unit ... not a number (invalid-value)',
      '7:53: "budget" ... "1,5GB" is not a size ... (invalid-value)',
      '8:53: "budget" ... more than 0 ... `verify: false` ... (invalid-value)',
      '9:45: unknown key "budjet"; did you mean "budget"? (unknown-key)',
      '10:43: "verify" must be true or false or a map, not text (invalid-value)',
    ],
  },
];
