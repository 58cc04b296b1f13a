# A node that does not answer, seen without a token. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-node
    rules:
      - alert: VaultNodeUnreachable
        # Needs no token, so it is what remains when sealwatch may not read raft and VaultQuorumAtRisk cannot fire. A warning: while a
        # quorum remains the cluster is up, and once it is lost VaultNoActiveNode is critical. A node that runs and refuses sealwatch, or is
        # another cluster's or no member, has an alert that says so. The clients' address is no node: VaultBalancerDown reports it.
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_node_up{vault_node!="client-address"}) == 0
            unless on (vault_cluster, vault_node) sealwatch_maintenance_end_timestamp_seconds
            unless on (vault_cluster, vault_node) sealwatch_problem{problem=~"address-down|balancer-down|certificate-ended|certificate-not-begun|certificate-other-name"}
            unless on (vault_cluster, vault_node) sealwatch_problem{problem=~"certificate-unknown-authority|client-certificate-refused|data-rolled-back|foreign-node|non-member"}
            unless on (vault_cluster, vault_node) (
              sealwatch_node_failure_info{reason=~"server-error|timeout"} and on (vault_cluster) sealwatch_problem{problem="storage-down"}
                or sealwatch_problem{problem="node-without-storage"}
            )
        for: 5m
        labels:
          severity: warning
          runbook: lost-peer
        annotations:
          summary: "{{ $labels.vault_node }} of {{ $labels.vault_cluster }} does not answer sealwatch."
          description: The node is down, hangs or is cut off. `sealwatch status` shows the cause and the next step.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lost-peer?cluster={{ $labels.vault_cluster }}&node={{ $labels.vault_node | urlquery }}"
