# sealwatch's read token is about to expire.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-own-token
    rules:
      - record: cluster:sealwatch_threshold:last
        labels: { name: tokenDays }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="tokenDays"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="tokenDays"}[1h]))
          or 7 * group by (vault_cluster) (sealwatch_token_ttl_seconds)

      - alert: SealwatchTokenEndsSoon
        # sealwatch renews a token that it logged in for. An agent renews or replaces one with a tenth of its life left
        # at the latest, so only a token that nothing renews comes into its last twelfth.
        # The second part: a token that has expired cannot be looked up. The alert stays until SealwatchCollectorFailing
        # fires.
        expr: |
          min by (vault_cluster) (
            sealwatch_token_ttl_seconds < sealwatch_token_creation_ttl_seconds / 12
              < on (vault_cluster) group_left () 86400 * cluster:sealwatch_threshold:last{name="tokenDays"}
            unless sealwatch_auth_logins_total
          )
          or
          min by (vault_cluster) (last_over_time(sealwatch_token_ttl_seconds[30m]))
            and on (vault_cluster) ALERTS{alertname="SealwatchTokenEndsSoon", alertstate="firing"}
            unless on (vault_cluster) sealwatch_token_expires
        for: 2m
        labels:
          severity: warning
          runbook: exporter-token
        annotations:
          summary: >-
            The token with which sealwatch reads {{ $labels.vault_cluster }} expires soon, and nothing renews it.
          description: >-
            It had {{ $value | humanizeDuration }} left when it was last looked up. Without it, the alerts about raft,
            leases and auditing cannot fire.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/exporter-token?cluster={{ $labels.vault_cluster }}"
