import { describe, expect, it } from "@jest/globals";
import { createRequestsCollector } from "../../../src/exporter/collectors/requests.ts";
import { fakeCluster } from "../cluster-fixture.ts";
import { outcomeOf, samplesOf } from "../scrape.ts";
import { NATIVE_METRICS } from "../system-responses.ts";

const ledBy = (leader: string, metrics: string, name = "prod") =>
  fakeCluster({
    name,
    nodes: ["vault-0", "vault-1"].map((node) => ({ name: node, state: node === leader ? "active" : "standby" })),
    metrics,
  });

type TokenObservation = {
  readonly tokens: Readonly<Record<string, number>>;
  readonly leader?: string;
  readonly cluster?: string;
};

/** The counter after each poll, given Vault's own counts by auth method. */
async function createdAfter(...observations: readonly TokenObservation[]): Promise<readonly (number | undefined)[]> {
  const collector = createRequestsCollector();
  const values = [];
  for (const { tokens, leader = "vault-0", cluster } of observations) {
    const lines = Object.entries(tokens).map(([by, count]) => `vault_token_creation{auth_method="${by}"} ${count}\n`);
    const page = await samplesOf(ledBy(leader, lines.join(""), cluster), collector);
    values.push(page === "" ? undefined : Number(page.split(" ")[1]));
  }
  return values;
}

describe("requests collector", () => {
  it("writes the active node's timers in seconds, under its name", async () => {
    expect(await samplesOf(ledBy("vault-1", NATIVE_METRICS), createRequestsCollector())).toBe(
      `sealwatch_requests_total{vault_cluster="prod",vault_node="vault-1"} 13
sealwatch_request_seconds_total{vault_cluster="prod",vault_node="vault-1"} 0.33925
sealwatch_logins_total{vault_cluster="prod",vault_node="vault-1"} 5
sealwatch_login_seconds_total{vault_cluster="prod",vault_node="vault-1"} 0.0775
sealwatch_raft_commits_total{vault_cluster="prod",vault_node="vault-1"} 74
sealwatch_raft_commit_seconds_total{vault_cluster="prod",vault_node="vault-1"} 0.221
sealwatch_audit_writes_total{vault_cluster="prod",vault_node="vault-1"} 18
sealwatch_audit_write_seconds_total{vault_cluster="prod",vault_node="vault-1"} 0.0065
sealwatch_tokens_created_total{vault_cluster="prod",vault_node="vault-1"} 0`,
    );
  });

  it("takes neither one device's timer nor that of responses for the audit writes", async () => {
    const metrics = `vault_audit_my_audit_log_request_count 3
# TYPE vault_audit_file__log_request summary
vault_audit_file__log_request_sum 1
vault_audit_file__log_request_count 4
# TYPE vault_audit_log_response summary
vault_audit_log_response_sum 900
vault_audit_log_response_count 4
`;

    expect(await samplesOf(ledBy("vault-0", metrics), createRequestsCollector())).toBe("");
  });

  it("succeeds without samples on a server that has used none of the timers", async () => {
    const outcome = await outcomeOf(ledBy("vault-0", "vault_core_active 1\n"), createRequestsCollector());

    expect(outcome).toEqual({ samples: "", reason: undefined });
  });

  it("fails when the metrics may not be read", async () => {
    const cluster = fakeCluster({ nodes: [{ name: "vault-0", state: "denied" }] });

    expect(await outcomeOf(cluster, createRequestsCollector())).toEqual({ samples: "", reason: "denied" });
  });
});

describe("the counter of created tokens", () => {
  it("has no sample before the first token, and then counts that one too", async () => {
    expect(await createdAfter({ tokens: {} }, { tokens: { approle: 5 } })).toEqual([undefined, 5]);
  });

  it("does not fall when Vault forgets an unused series, and counts on when that comes back", async () => {
    const counts = [{ approle: 9000, ldap: 40 }, { approle: 9010, ldap: 41 }, { approle: 9010 }, {}, { ldap: 2 }];

    expect(await createdAfter(...counts.map((tokens) => ({ tokens })))).toEqual([0, 11, 11, 11, 13]);
  });

  it("does not jump when an older response arrives late", async () => {
    const counts = [9000, 9010, 9009];

    expect(await createdAfter(...counts.map((approle) => ({ tokens: { approle } })))).toEqual([0, 10, 10]);
  });

  it("begins again with a new leader, whatever that one counted in an earlier term", async () => {
    const observations = [{ tokens: { a: 1 } }, { tokens: { a: 3 } }, { tokens: { a: 7000 }, leader: "vault-1" }];

    expect(await createdAfter(...observations)).toEqual([0, 2, 0]);
  });

  it("leaves out batch tokens", async () => {
    const cluster = ledBy("vault-0", `vault_token_creation{auth_method="approle",token_type="batch"} 5\n`);

    expect(await samplesOf(cluster, createRequestsCollector())).toBe("");
  });

  it("keeps clusters apart", async () => {
    const observations = [{ tokens: { a: 1 } }, { tokens: { a: 500 }, cluster: "test" }, { tokens: { a: 3 } }];

    expect(await createdAfter(...observations)).toEqual([0, 0, 2]);
  });
});
