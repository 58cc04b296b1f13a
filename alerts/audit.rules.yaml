# An audited read that hangs, fails or takes a second while sys/health responds. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-audit
    rules:
      - alert: VaultAuditBlocked
        # min and not max: every replica asks the same active node. What one of them suspects and another does not is the network between.
        # No sample means that nothing can be said (no active node, a denied token, a 503 of an overloaded node or a
        # locked namespace); other alerts cover that.
        expr: |
          min by (vault_cluster) (sealwatch_audit_suspected) == 1
        for: 2m
        labels:
          severity: critical
          runbook: audit-device-failure
        annotations:
          summary: "{{ $labels.vault_cluster }} fails or delays audited requests."
          description: Logins, secrets and renewals hang or fail, although the active node reports that it is healthy.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/audit-device-failure?cluster={{ $labels.vault_cluster }}"
