import { describe, expect, it } from "@jest/globals";
import * as fc from "fast-check";
import { groupLog } from "../../src/actions/shared/clients/log-groups.ts";
import { describeErrors } from "../../src/actions/shared/irrevocable.ts";
import { redactLines } from "../../src/actions/shared/kubernetes/untrusted-text.ts";
import { redactServerMessage, redactServerText } from "../../src/redaction/redact-server-text.ts";
import { errorText } from "../../src/vault/response-failure.ts";
import { snapshotAutoStatus } from "../../src/vault/endpoints/raft.ts";

type Form = (text: string) => string;

/** Every piece of a password has "Zq", which no other text here has. */
const passwords = fc
  .array(fc.constantFrom(..." !\"#$%&'()*+,-./:;<>?@[\\]^_{|}~é".split(""), " ", "  ", "7", "!="), { maxLength: 4 })
  .map((signs) => ["", ...signs].map((sign) => `${sign}Zq`).join(""));

const json: Form = (text) => JSON.stringify(text);
const escaped: Form = (text) => text.replaceAll(/[\\' ]/gu, "\\$&");
const doubled = (text: string, mark: string): string => text.replaceAll(mark, mark + mark);
const maskedByPgx: Form = (text) =>
  text.replace(/password='[^']*'/u, "password=x").replace(/password=[^ ]*/u, "password=xxxxx");

const FORMS: Readonly<Record<string, Form>> = {
  libpq: (secret) => `host=db password=${escaped(secret)} sslmode=bogus`,
  "libpq with spaces": (secret) => `host = db sslpassword =\t${escaped(secret)}`,
  "libpq, quoted": (secret) => `password = '${secret.replaceAll(/[\\']/gu, "\\$&")}' host=db`,
  "libpq, half masked": (secret) => `\`${maskedByPgx(`host=db password=${escaped(secret)} sslmode=bogus`)}\``,
  "a PostgreSQL URL": (secret) => `postgres://vault@azure:${secret}@db:5432/orders`,
  "an encoded URL": (secret) => encodeURIComponent(`hdb://vault:${secret}@db:39015`),
  MongoDB: (secret) => `mongodb://vault:${encodeURIComponent(secret)}@a:27017,b:27017/admin`,
  Redis: (secret) => `rediss://:${secret}@db:6379`,
  "Elasticsearch, CouchDB and etcd": (secret) => `https://vault:${secret}@db:9200/_security`,
  MySQL: (secret) => `vault:${secret}@tcp(db:3306)/orders`,
  "MySQL without a host": (secret) => `vault:${secret}@/orders`,
  Snowflake: (secret) => `vault:${secret}@org-account/orders`,
  Oracle: (secret) => `vault/${secret}@db:1521/orders`,
  ADO: (secret) => `server=db;user id=sa;Password=${secret};app name=vault`,
  "ADO, quoted": (secret) => `server=db;Password="${doubled(secret.replaceAll("\\", ""), '"')}";port=1433`,
  ODBC: (secret) => `odbc:server=db;PWD={${doubled(secret, "}")}};port=1433`,
  "a query": (secret) => `sqlserver://db:1433?user=sa&password=${encodeURIComponent(secret)}&log=1`,
  InfluxDB: (secret) => `http://db:8086/query?u=vault&p=${encodeURIComponent(secret)}`,
  Azure: (secret) => `AccountName=vault;AccountKey=${secret.replaceAll("=", "")}==;EndpointSuffix=example`,
  ZooKeeper: (secret) => `digest:vault:${escaped(secret)}`,
  HCL: (secret) => `storage "s3" { secret_key  = ${json(secret)} }`,
  JSON: (secret) => JSON.stringify({ hosts: "db", private_key: secret, pem_bundle: secret, port: 9042 }),
  "a Go struct": (secret) => `gocql.PasswordAuthenticator{Username:"vault", Password:${json(secret)}}`,
  "a Go map": (secret) => `map[password:${escaped(secret)} username:vault]`,
  "a header": (secret) => `X-Consul-Token: 7${encodeURIComponent(secret)}`,
  SQL: (secret) => `ALTER ROLE vault WITH PASSWORD '${doubled(secret, "'")}';`,
  "MySQL's SQL": (secret) => `CREATE USER v IDENTIFIED WITH sha256_password BY '${escaped(secret)}'`,
};

const CAUSE = "dial tcp 192.0.2.5:5432: connect: connection refused";

const QUOTINGS: readonly Form[] = [
  (text) => `[ERROR] expiration: failed to revoke lease: error=${json(text)}`,
  (text) => JSON.stringify({ "@level": "error", error: text, module: "core" }).replaceAll("&", "\\u0026"),
];

describe("the redaction of a server's text", () => {
  it.each(Object.entries(FORMS))(
    "hides any password in %s, however it is quoted, and keeps the cause",
    async (_name, form) => {
      const quotings = fc.array(fc.constantFrom(...QUOTINGS), { maxLength: 2 });
      await fc.assert(
        fc.property(passwords, fc.boolean(), quotings, (password, isQuoted, layers) => {
          const error = `cannot parse ${isQuoted ? json(form(password)) : form(password)}: ${CAUSE}`;
          const redacted = redactServerText(layers.reduce((text, quote) => quote(text), error));

          expect(redacted).not.toContain("Zq");
          expect(redacted).toContain("cannot parse");
          expect(redacted).toContain(CAUSE);
        }),
      );
    },
  );

  it("is applied by every reader, wherever that shortens the text", async () => {
    const forms = fc.constantFrom(...Object.values(FORMS));
    await fc.assert(
      fc.property(passwords, forms, fc.nat(160), (password, form, words) => {
        const error = `${"a ".repeat(words)}${form(password)}: ${CAUSE}`;
        const shown = [
          errorText({ errors: [error] }),
          describeErrors([error]),
          redactLines([error]),
          groupLog(JSON.stringify({ "@level": "error", "@message": "failed", error }), undefined),
          snapshotAutoStatus("hourly").response.parse({ data: { last_snapshot_error: error } }),
        ];

        expect(JSON.stringify(shown)).not.toContain("Zq");
        expect(errorText({ errors: [error] })).toContain(CAUSE);
      }),
    );
  });

  it.each([
    'parse "postgres://vault:Zq Zq": invalid port ":Zq Zq" after host',
    'parse "sqlserver://sa:a%Zq@db": invalid URL escape "%Zq"',
    'missing "=" after "Zq" in connection info string',
    'FATAL: unrecognized configuration parameter "Zq sslmode"',
    "default addr for network 'vault:Zq' unknown",
    "host=db password=Zq Zq Zq sslmode=disable",
    "server=db;password=Zq Zq",
    "truncated: password='Zq Zq",
    "  password: Zq",
    "user: vault password: Zq host: db",
    "bindpass=Zq binddn=vault",
    "{Username:vault Password:Zq Zq}",
    "host=db password={Zq}-Zq sslmode=bogus",
    "postgres://vault: Zq@db",
    'vault/"Zq Zq"@ORDERS',
    "<password>Zq</password>",
    "v-Zq8kQ2xW7bN4mT1cR9yL0d is wrong",
    "postgres://user:v-Zq8kQ2xW7bN4mT1cR9yL0d@db",
    "user:v-Zq8kQ2xW7bN4mT1cR9yL0d",
    "CREATE ROLE v PASSWORD $$Zq Zq$$",
    `${"ZqAB/cd12e".repeat(4)} is wrong`,
    "jdbc:oracle:thin:vault/Zq@ORDERS",
    "CREATE USER v PASSWORD Zq1 NO FORCE_FIRST_PASSWORD_CHANGE",
    "CREATE LOGIN v WITH PASSWORD = N'Zq Zq'",
    "ACL SETUSER v on >Zq ~*",
    "Authorization: Basic Zq==",
    "pass\u200Bword=\u001B[31mZq",
    `vault:${"Zq.".repeat(400)}@tcp(db)/`,
    `postgres://vault:${"Zq.".repeat(400)}@db/`,
  ])("hides the credential of case %#", (text) => expect(redactServerText(text)).not.toContain("Zq"));

  it.each([
    'failed to create token: error="failed to persist accessor index entry: etcdserver: mvcc: database space exceeded"',
    'resp: &logical.Response{Secret:<nil>, Auth:<nil>, Data:map[string]interface {}{"error":"no such role"}}',
    "host=db password={{password}} sslmode=bogus: sslmode is invalid",
    "failed to look up token: permission denied",
    'ERROR: role "v-root-app-8kQ2xW7bN4mT1cR9yL0d-1798760359" cannot be dropped because some objects depend on it',
    "failed to fetch key: AccessDeniedException: arn:aws:kms:eu-west-1:111122223333:key/1234abcd-12ab-34cd-56ef-1234567890ab",
    "failed to change password: context deadline exceeded",
    'failed to connect to `host=db user=vault database=orders`: password authentication failed for user "vault"',
    "Error 1045 (28000): Access denied for user 'vault'@'192.0.2.5' (using password: YES)",
    'Put "https://vault-0.vault-internal:8200/v1/auth/ldap/login/bob@example.org": EOF',
    "dial tcp valkey:6379: no account for bob@example.org at auth/ldap/login/bob@example.org",
    'no handler for route "secret/api-key": 1 error occurred',
    "github.com/hashicorp/raft@v1.7.1/raft.go:152 +0x1a4",
    "volume pvc-1234abcd-12ab-34cd-56ef-1234567890ab of vault-agent-injector-5d8f7c9b6d-x2x4z",
    "2026-12-31T20:06:01.000Z [WARN]  storage.raft: failed to contact: server-id=1234abcd-12ab-34cd-56ef-1234567890ab",
  ])("leaves alone: %s", (text) => expect(redactServerText(text)).toBe(text));

  it("shows no half of a secret where it cuts a huge message", () => {
    const text = `password=${"a".repeat(16_350)}: vault:${"Zq.".repeat(20)}@tcp(db)/`;

    expect(redactServerMessage(text)).not.toContain("Zq");
  });
});
