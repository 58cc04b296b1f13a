# A sealed node, as it reports in sys/seal-status: Vault's gauge vault_core_unsealed disappears after a seal, or repeats an old 0.
#
# In every file of this folder:
# - `max by (vault_cluster, ...)` makes one series of several sealwatch replicas, and keeps an alert alive while their pods change.
# - The annotations state the symptom and the impact. The cause and the next step depend on the whole cluster, so they are on
#   the alert's card, behind its link and in `sealwatch status`.
# - A rule reads the same facts as its problems (docs/reference/problems.md) from metrics of their own, so that it also fires
#   without the collector `problems`. Where the diagnosis knows more, the rule yields to it.
# - A recording rule stands above its alerts, in their group. So they get its result of the same evaluation, and each file
#   works alone.
# - `cluster:sealwatch_threshold:last` is a threshold from sealwatch.yaml, which sealwatch publishes. The rule remembers it
#   while sealwatch restarts. Without that series, it gives the default to every cluster that has the alert's metric.
# - While a run has taken a node down on purpose, sealwatch publishes `sealwatch_maintenance_end_timestamp_seconds` for that
#   node, and labels its problems `maintenance`. The node's own alerts leave it out, so their `for` begins when that ends.
#   No alert about the whole cluster does so.
# - severity: critical wakes somebody, warning is for working hours.
# - No page fires for more than an hour on stale data. A ticket then says what is still known: VaultNodeUnreachable
#   or VaultProblemUnconfirmed.
# - The links begin with Prometheus' external label `sealwatch_url`. `sealwatch alerts` and the chart write `externalUrl` in,
#   for a Prometheus without that label.
# - Evaluate them more often than every 5m: a rule that reads ALERTS must still find its last result.
# - The label `runbook` names the runbook that answers the alert; only these alerts are routed to sealwatch. One without it is about
#   sealwatch itself.
# - Without sealwatch these rules cannot fire. SealwatchDown reports that.
groups:
  - name: sealwatch-seal
    rules:
      - alert: VaultNodeSealed
        # The second part: a firing alert does not resolve because the node stopped answering, which would read as "repaired". One that was
        # unsealed as another cluster's does answer, and VaultForeignNode reports it. No key share unseals one that was removed: VaultNodeRemoved.
        # That part ends when the leader's list of members lacks the node, unless a member that matches no configured node could be it.
        # It also ends an hour after the node's last response: its seal status is stale by then, and VaultNodeUnreachable goes on.
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_node_sealed{vault_node!="client-address"}) == 1
            unless on (vault_cluster, vault_node) sealwatch_problem{problem="removed-node"}
            unless on (vault_cluster, vault_node) sealwatch_maintenance_end_timestamp_seconds
          or
          max by (vault_cluster, vault_node) (sealwatch_node_up) == 0
            and on (vault_cluster, vault_node) ALERTS{alertname="VaultNodeSealed", alertstate="firing"}
            and on (vault_cluster, vault_node) count_over_time(sealwatch_node_sealed[1h])
            unless on (vault_cluster, vault_node) sealwatch_node_failure_info{reason="wrong-cluster"}
            unless on (vault_cluster, vault_node) (
              sealwatch_node_up
                and on (vault_cluster) sealwatch_raft_peer_voter
                unless on (vault_cluster, vault_node) sealwatch_raft_peer_voter
                unless on (vault_cluster) sealwatch_raft_peer_voter{vault_node=""}
            )
        for: 1m
        labels:
          severity: critical
          runbook: sealed-node
        annotations:
          summary: >-
            {{ $labels.vault_node }} of {{ $labels.vault_cluster }} is sealed: it serves no request and cannot take
            over.
          description: The node may have been sealed on purpose. `sealwatch status` says whether to unseal it.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/sealed-node?cluster={{ $labels.vault_cluster }}&node={{ $labels.vault_node | urlquery }}"
