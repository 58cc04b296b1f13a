# Generated from src/diagnosis/problems by `npm run generate`; a test says whether it is current.
# The words are those of sealwatch status, doctor, Slack and the runbooks. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-problems
    rules:
      - alert: VaultAuditDeviceFails
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="audit-device-fails"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultAuditDeviceFails", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="audit-device-fails"}) == 0
        for: 2m
        labels:
          severity: warning
          runbook: audit-device-failure
        annotations:
          summary: "{{ $labels.vault_node }} cannot write to one of its audit devices. When the last good one fails too, {{ $labels.vault_cluster }} refuses every request."
          description: "Next: Look for `pipeline error` in the log of {{ $labels.vault_node }}: the lines after it name the device and the cause, such as a full disk. It writes again by itself when the cause is gone."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/audit-device-failure?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultAuditDeviceLeftOut
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="audit-device-left-out"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultAuditDeviceLeftOut", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="audit-device-left-out"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: audit-device-failure
        annotations:
          summary: "{{ $labels.vault_node }} writes nothing to one of its audit devices, although `vault audit list` shows it."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='audit-device-left-out'}` $labels.vault_cluster $labels.vault_node | query }}Make its path writable on every node. Then disable the device and enable it again with the same options (`vault audit list -detailed`), so that Vault opens it. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Make its path writable on every node. Then disable the device and enable it again with the same options (`vault audit list -detailed`), so that Vault opens it. Or fail over to another node, which opens it too.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/audit-device-failure?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultBalancerDown
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="balancer-down"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultBalancerDown", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="balancer-down"}) == 0
        for: 1m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_cluster }} has a leader, but requests to its load balancer ({{ $labels.vault_node }}) fail."
          description: "Next: Check that the load balancer runs, and that its health checks pass. Its TLS and PROXY protocol settings must match the nodes' listeners. The nodes need no restart. Do not open an address that was closed on purpose, as after an emergency seal."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultBackupBroken
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="broken-backup"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultBackupBroken", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="broken-backup"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "The newest backup of {{ $labels.vault_cluster }} is corrupt or truncated: it cannot be restored."
          description: "Next: Check the backup job. An empty file comes from a standby, which only redirects to the leader; a text file from a rejected token; a truncated snapshot from an unavailable KMS or a full disk. `vault operator raft snapshot save` then fails; `curl` does not. A wrong checksum comes from the disk or the transfer. `sealwatch doctor` names the file and what is wrong with it."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultCanaryFailing
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="canary-failing"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultCanaryFailing", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="canary-failing"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="canary-failing"}[1h])
        for: 1m
        labels:
          severity: critical
          runbook: clients-failing
        annotations:
          summary: "The canary {{ $labels.vault_node }} of {{ $labels.vault_cluster }} cannot log in or read, so clients like it probably fail too."
          description: "Next: `sealwatch status {{ $labels.vault_cluster }}` has Vault's answer. Check the canary's own credentials first."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultCertificateEnded
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="certificate-ended"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultCertificateEnded", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="certificate-ended"}) == 0
        for: 30s
        labels:
          severity: critical
          runbook: certificate-expiry
        annotations:
          summary: "The certificate of {{ $labels.vault_node }} has expired: clients of {{ $labels.vault_cluster }} cannot connect to it. The node is still running."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='certificate-ended'}` $labels.vault_cluster $labels.vault_node | query }}Renew the certificate, unless a new one is on the disk of {{ $labels.vault_node }}. No restart is needed. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Renew the certificate, unless a new one is on the disk of {{ $labels.vault_node }}. Then send SIGHUP to the process of {{ $labels.vault_node }}: it serves the new one, if certificate and key match. No restart is needed.{{ end }} No removal from raft now: {{ $labels.vault_node }} runs and has its data. No `peers.json` now: the nodes with expired certificates are running and have their data."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/certificate-expiry?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultCertificateEndsSoon
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="certificate-ends-soon"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultCertificateEndsSoon", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="certificate-ends-soon"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: certificate-expiry
        annotations:
          summary: "The certificate of {{ $labels.vault_node }} ({{ $labels.vault_cluster }}) expires soon."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='certificate-ends-soon'}` $labels.vault_cluster $labels.vault_node | query }}Renew it, unless a new one is on its disk. No restart is needed. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Renew it, unless a new one is on its disk. Then send SIGHUP to the process of {{ $labels.vault_node }}: it serves the new one. No restart is needed.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/certificate-expiry?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultCertificateNotBegun
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="certificate-not-begun"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultCertificateNotBegun", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="certificate-not-begun"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "The certificate of {{ $labels.vault_node }} is not yet valid by sealwatch's clock, so sealwatch cannot check the node."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='certificate-not-begun'}` $labels.vault_cluster $labels.vault_node | query }}Check the clock of the machine that runs sealwatch: `chronyc tracking`, or `timedatectl`. If it is right, clients refuse {{ $labels.vault_node }} too: give it a certificate that is valid now. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Check the clock of the machine that runs sealwatch: `chronyc tracking`, or `timedatectl`. If it is right, clients refuse {{ $labels.vault_node }} too: give it a certificate that is valid now. Then send SIGHUP to its process.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultCertificateOtherName
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="certificate-other-name"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultCertificateOtherName", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="certificate-other-name"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "The certificate of {{ $labels.vault_node }} does not match its configured host name, so sealwatch cannot check the node."
          description: "Next: Set `tls.serverName` of {{ $labels.vault_cluster }} to a name that is in the certificate. Or, if clients use this name too, give {{ $labels.vault_node }} a certificate that has it."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultCertificateUnknownAuthority
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="certificate-unknown-authority"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultCertificateUnknownAuthority", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="certificate-unknown-authority"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "The certificate of {{ $labels.vault_node }} is signed by an unknown CA, so sealwatch cannot check the node."
          description: "Next: Set `tls.caFile` of {{ $labels.vault_cluster }} to the certificate of that CA. Then make sure that the clients of {{ $labels.vault_cluster }} trust it too."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultClusterChanged
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="changed-cluster"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultClusterChanged", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="changed-cluster"}) == 0
        for: 1m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "The cluster id of {{ $labels.vault_cluster }} has changed: it now holds different secrets and tokens."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='changed-cluster'}` $labels.vault_cluster $labels.vault_node | query }}Find out whether a snapshot of another cluster was restored, or {{ $labels.vault_cluster }} was initialised again. If that was on purpose, set clusters[].clusterId to the new id: until then sealwatch changes nothing there. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Find out whether a snapshot of another cluster was restored, or {{ $labels.vault_cluster }} was initialised again. If that was on purpose, set clusters[].clusterId to the new id: until then sealwatch changes nothing there. If you have confirmed that it was a mistake, restore the newest snapshot of the old cluster, and unseal with the old cluster's key shares.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultClientCertificateRefused
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="client-certificate-refused"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultClientCertificateRefused", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="client-certificate-refused"}) == 0
        for: 2m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }} closes each connection from sealwatch at once: it seems to reject the client certificate."
          description: "Next: Set `tls.certFile` and `tls.keyFile` of {{ $labels.vault_cluster }} to a certificate of the CA in `tls_client_ca_file` of {{ $labels.vault_node }}. If that file was changed, note that {{ $labels.vault_node }} reads it only at startup."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultClientErrors
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="client-errors"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultClientErrors", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="client-errors"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: clients-failing
        annotations:
          summary: "{{ $labels.vault_cluster }} answers far more requests than usual with 400 or 404."
          description: "Next: Find their path in the leader's audit log, and what was changed there: a secret, a key, or the version of a KV store."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultClientsRefused
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="clients-refused"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultClientsRefused", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="clients-refused"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: clients-failing
        annotations:
          summary: "{{ $labels.vault_cluster }} refuses far more requests than usual, before they reach a mount."
          description: "Next: Look for `error` in the leader's audit log: it has the path and the client's address. Check for an expired token, a changed policy, a locked-out user, a rate limit quota, or a mount that was disabled or moved."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultClocksApart
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="clocks-apart"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultClocksApart", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="clocks-apart"}) == 0
        for: 5m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "The nodes of {{ $labels.vault_cluster }} have clock skew: tokens and certificates may expire too early or too late."
          description: "Next: Check that every node is synchronised by NTP: `chronyc tracking`, or `timedatectl`."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultCrlExpiresSoon
        expr: |
          max by (vault_cluster, mount) (sealwatch_problem{problem="crl-expires"}) == 1
          or
          max by (vault_cluster, mount) (ALERTS{alertname="VaultCrlExpiresSoon", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="crl-expires"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "A CRL of {{ $labels.mount }} ({{ $labels.vault_cluster }}) expires soon or has expired. Clients that check it then reject every certificate."
          description: "Next: Rebuild it with `vault read {{ $labels.mount }}crl/rotate`, and set `auto_rebuild=true` in `{{ $labels.mount }}config/crl`."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultStandbyCutOff
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="cut-off-standby"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultStandbyCutOff", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="cut-off-standby"}) == 0
        for: 3m
        labels:
          severity: warning
          runbook: lost-peer
        annotations:
          summary: "{{ $labels.vault_node }} of {{ $labels.vault_cluster }} has no contact with the leader: it may lack new data, and cannot forward requests."
          description: "Next: Check the firewall: {{ $labels.vault_node }} and the leader must reach each other's cluster port (8201). No removal from raft now: {{ $labels.vault_node }} runs and has its data."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lost-peer?cluster={{ $labels.vault_cluster | urlquery }}{{ with $labels.vault_node }}&node={{ . | urlquery }}{{ end }}"
      - alert: VaultDataRolledBack
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="data-rolled-back"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultDataRolledBack", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="data-rolled-back"}) == 0
        for: 30s
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "Nodes with old data took over {{ $labels.vault_cluster }}. Clients no longer see the writes that those nodes lack, and {{ $labels.vault_node }} may hold the only copy."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='data-rolled-back'}` $labels.vault_cluster $labels.vault_node | query }}Copy the data directory of {{ $labels.vault_node }}, and wake the cluster's owner. The usual next step is not safe now: `sealwatch status` says why.{{ else }}First stop {{ $labels.vault_node }}, before the new leader overwrites its data. Copy the data directory of {{ $labels.vault_node }}, and wake the cluster's owner. If the owner wants the lost writes back, stop the nodes with old data, and recover {{ $labels.vault_node }} with `peers.json`. That gives up every write since the takeover.{{ end }} No removal from raft now: that gives up the lost writes, which only the cluster's owner may decide."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultNodeHasOldData
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="old-data"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeHasOldData", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="old-data"}) == 0
        for: 30s
        labels:
          severity: critical
          runbook: recover-cluster
        annotations:
          summary: "{{ $labels.vault_node }} has data from before {{ $labels.vault_cluster }} was restored. If it becomes active, the writes since the restore are lost."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='old-data'}` $labels.vault_cluster $labels.vault_node | query }}The runbook recover-cluster then removes each such node from raft, and lets it rejoin empty. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Stop every node that has old data now, even if {{ $labels.vault_cluster }} then has no quorum. The runbook recover-cluster then removes each such node from raft, and lets it rejoin empty.{{ end }} No step-down now: {{ $labels.vault_node }} could become active with its old data."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/recover-cluster?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultDescriptorsLow
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="descriptors-low"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultDescriptorsLow", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="descriptors-low"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }}, the leader of {{ $labels.vault_cluster }}, is running out of file descriptors. At the limit it accepts no new connections."
          description: "Next: Raise the limit with `prlimit --pid PID --nofile=65536`, and in its unit or container. `ss -tn` on its host shows which client leaves connections open."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultNodeEmpty
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="empty-node"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeEmpty", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="empty-node"}) == 0
        for: 2m
        labels:
          severity: warning
          runbook: sealed-node
        annotations:
          summary: "{{ $labels.vault_node }} of {{ $labels.vault_cluster }} has no data: it has not joined the cluster."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='empty-node'}` $labels.vault_cluster $labels.vault_node | query }}Do not initialise it: that would make a second cluster. If it is new, it joins by itself when its `retry_join` names a running node. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Do not initialise it: that would make a second cluster. If it had data before, reattach its volume. If it is new, it joins by itself when its `retry_join` names a running node.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/sealed-node?cluster={{ $labels.vault_cluster | urlquery }}{{ with $labels.vault_node }}&node={{ . | urlquery }}{{ end }}"
      - alert: VaultTakeoversFail
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="failing-takeovers"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultTakeoversFail", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="failing-takeovers"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="failing-takeovers"}[1h])
        for: 1m30s
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: "Every leader that {{ $labels.vault_cluster }} elects gives up before it becomes active: all requests fail."
          description: "Next: Look for `post-unseal setup failed` in the log of any unsealed node, and fix what it names. After `failed to setup audit table` make the audit log's path writable for the server's user. The nodes try again by themselves, and the first that succeeds becomes active. No removal from raft now: the nodes elect leaders, so they have quorum. No `peers.json` now: the nodes elect leaders, so they have quorum."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultForeignNode
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="foreign-node"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultForeignNode", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="foreign-node"}) == 0
        for: 1m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }} belongs to another cluster than {{ $labels.vault_cluster }}: clients that reach it are refused, or get other secrets."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='foreign-node'}` $labels.vault_cluster $labels.vault_node | query }}Take {{ $labels.vault_node }} out of the load balancer. If only sealwatch's configuration is wrong, correct the node's address, or set clusters[].clusterId if {{ $labels.vault_cluster }} has a new id for good. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Take {{ $labels.vault_node }} out of the load balancer. If it was initialised by mistake instead of joined, first make sure that nothing you need was written to it, then stop it, empty its data directory and let it join {{ $labels.vault_cluster }}. If only sealwatch's configuration is wrong, correct the node's address, or set clusters[].clusterId if {{ $labels.vault_cluster }} has a new id for good.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultForwardingFails
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="forwarding-fails"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultForwardingFails", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="forwarding-fails"}) == 0
        for: 3m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "No standby of {{ $labels.vault_cluster }} can forward a request to the leader: only clients that reach the leader directly can write."
          description: "Next: Check the firewall in front of the leader's cluster port (8201), and its `cluster_addr`. Do not wipe a standby: its data is not the cause. No removal from raft now: the standbys run and have their data."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultLeaderHangs
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="hanging-leader"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultLeaderHangs", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="hanging-leader"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="hanging-leader"}[1h])
        for: 30s
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: "{{ $labels.vault_node }}, the leader of {{ $labels.vault_cluster }}, sends heartbeats but does not answer. No standby takes over by itself."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='hanging-leader'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}If two other nodes are unsealed, kill the process of {{ $labels.vault_node }} with SIGKILL: another node takes over within seconds.{{ end }} No step-down now: {{ $labels.vault_node }} would never answer it. No removal from raft now: {{ $labels.vault_node }} times out, but is not lost. No `peers.json` now: {{ $labels.vault_node }} hangs, but quorum holds."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultTakeoverHangs
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="hanging-takeover"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultTakeoverHangs", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="hanging-takeover"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="hanging-takeover"}[1h])
        for: 1m
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: "{{ $labels.vault_node }} was elected leader of {{ $labels.vault_cluster }}, but is not active yet: until it is, all requests fail."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='hanging-takeover'}` $labels.vault_cluster $labels.vault_node | query }}Read its log. If it has `acquired lock` and no `post-unseal setup complete` after it, the node is waiting, usually for an audit device: restore the reader of its pipe, or the disk under its file, and it becomes active at once. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Read its log. If it has `acquired lock` and no `post-unseal setup complete` after it, the node is waiting, usually for an audit device: restore the reader of its pipe, or the disk under its file, and it becomes active at once. If two other nodes are unsealed, and either only the disk of {{ $labels.vault_node }} is affected or the setup did complete, kill its process with SIGKILL: another node is elected.{{ end }} No restart now: {{ $labels.vault_node }} could come back sealed, and the next node would wait for the same audit device. No removal from raft now: {{ $labels.vault_node }} is busy, not lost. No `peers.json` now: {{ $labels.vault_node }} is busy, but quorum holds. No SIGHUP now: {{ $labels.vault_node }} would wait for the audit device once more."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultInjectorFailing
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="injector-failing"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultInjectorFailing", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="injector-failing"}) == 0
        for: 3m
        labels:
          severity: warning
          runbook: clients-failing
        annotations:
          summary: "The Agent Injector of {{ $labels.vault_cluster }} does not work: new pods get no secrets."
          description: "Next: Fix its Deployment or its webhook's CA. Do not restart application pods until then."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultIssuerExpiresSoon
        expr: |
          max by (vault_cluster, mount) (sealwatch_problem{problem="issuer-expires"}) == 1
          or
          max by (vault_cluster, mount) (ALERTS{alertname="VaultIssuerExpiresSoon", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="issuer-expires"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "An issuer of the PKI mount {{ $labels.mount }} ({{ $labels.vault_cluster }}) is too close to its expiry for the certificates that it signs."
          description: "Next: Create or import a new issuer, and make it the default (`vault write {{ $labels.mount }}config/issuers default=NAME`). Until then, a shorter `ttl` lets a role issue."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultKmsKeyExpiresSoon
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="kms-key-expires"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultKmsKeyExpiresSoon", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="kms-key-expires"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "The KMS key of {{ $labels.vault_cluster }} expires soon: auto-unseal depends on it."
          description: "Next: Have the key's owner extend it. On AWS, import the same key material with a later expiry; on Azure, run `az keyvault key set-attributes --expires`."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultLeaderRestarts
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="leader-restarts"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultLeaderRestarts", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="leader-restarts"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "Each active node of {{ $labels.vault_cluster }} keeps restarting, and requests fail each time."
          description: "Next: Find out why its process exits: `kubectl describe pod` or `journalctl -k` shows `OOMKilled` or `Out of memory`, and its log a panic. If it is memory, raise the limit, then look for large responses or many leases."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultLeaderWritesNothing
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="leader-writes-nothing"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultLeaderWritesNothing", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="leader-writes-nothing"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="leader-writes-nothing"}[1h])
        for: 30s
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: "Writes hang on {{ $labels.vault_node }}, the leader of {{ $labels.vault_cluster }}: its disk seems stuck. No standby takes over by itself."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='leader-writes-nothing'}` $labels.vault_cluster $labels.vault_node | query }}Check the disk of {{ $labels.vault_node }} before it comes back. The usual next step is not safe now: `sealwatch status` says why.{{ else }}If two other nodes are unsealed, kill the process of {{ $labels.vault_node }} with SIGKILL: another node takes over within seconds. Check the disk of {{ $labels.vault_node }} before it comes back.{{ end }} No step-down now: {{ $labels.vault_node }} would hang as well, and no longer answer reads. No `peers.json` now: quorum holds."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultManyTokensEnded
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="many-tokens-ended"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultManyTokensEnded", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="many-tokens-ended"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "A token of {{ $labels.vault_cluster }} expired or was revoked, and its many child tokens with it: their applications are refused."
          description: "Next: Do not revoke it again: Vault works through them, and the token that was revoked is the last to go. If it was stolen, `vault token revoke -mode=orphan` revokes it at once. Applications that are refused must log in again."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultMemberMisplaced
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="misplaced-member"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultMemberMisplaced", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="misplaced-member"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: lost-peer
        annotations:
          summary: "Raft of {{ $labels.vault_cluster }} looks for {{ $labels.vault_node }} at another address than its own: after the next change of leader, if not before, it gets no data."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='misplaced-member'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}If another process runs with the node id of {{ $labels.vault_node }}, stop that one first. Then stop {{ $labels.vault_node }}, empty its data directory, start it and unseal it: it joins again, under its own address. If it is the leader, do this at a quiet hour, because another node must take over.{{ end }} No step-down now: {{ $labels.vault_node }} would get no data from the next leader."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lost-peer?cluster={{ $labels.vault_cluster | urlquery }}{{ with $labels.vault_node }}&node={{ . | urlquery }}{{ end }}"
      - alert: VaultStandbyLacksKey
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="missing-key"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultStandbyLacksKey", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="missing-key"}) == 0
        for: 1m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }} of {{ $labels.vault_cluster }} lacks the current encryption key: it cannot read new data, and fails requests."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='missing-key'}` $labels.vault_cluster $labels.vault_node | query }}Do not restart the leader. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Restart {{ $labels.vault_node }} with its data and unseal it, so that it loads the whole keyring. If all other nodes are unsealed, do this even if the quorum looks at risk. Restart one standby at a time. Do not restart the leader.{{ end }} No removal from raft now: {{ $labels.vault_node }} runs and has its data."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultVersionsDiffer
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="mixed-versions"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultVersionsDiffer", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="mixed-versions"}) == 0
        for: 1d
        labels:
          severity: warning
          runbook: upgrade
        annotations:
          summary: "The nodes of {{ $labels.vault_cluster }} run different versions: that is expected only during an upgrade."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='mixed-versions'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}Finish the upgrade: the standbys first, one at a time, and the leader last.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/upgrade?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultMountDegraded
        expr: |
          max by (vault_cluster, mount) (sealwatch_problem{problem="mount-degraded"}) == 1
          or
          max by (vault_cluster, mount) (ALERTS{alertname="VaultMountDegraded", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="mount-degraded"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: clients-failing
        annotations:
          summary: "Far more requests than usual fail at {{ $labels.mount }} of {{ $labels.vault_cluster }}."
          description: "Next: Look for `error` at {{ $labels.mount }} in the leader's audit log: it shows which role or client fails."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}&mount={{ $labels.mount | urlquery }}"
      - alert: VaultMountFailing
        expr: |
          max by (vault_cluster, mount) (sealwatch_problem{problem="mount-failing"}) == 1
          or
          max by (vault_cluster, mount) (ALERTS{alertname="VaultMountFailing", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="mount-failing"}) == 0
            and on (vault_cluster, mount) max_over_time(sealwatch_problem{problem="mount-failing"}[1h])
        for: 30s
        labels:
          severity: critical
          runbook: clients-failing
        annotations:
          summary: "Clients of {{ $labels.vault_cluster }} fail at {{ $labels.mount }}: they keep trying, and nearly none succeeds."
          description: "Next: Read the error that a client of {{ $labels.mount }} gets. Then check what the mount depends on: its credentials, its backend, or its issuer. Do not restart a node for this."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}&mount={{ $labels.mount | urlquery }}"
      - alert: VaultMountSlow
        expr: |
          max by (vault_cluster, mount) (sealwatch_problem{problem="mount-slow"}) == 1
          or
          max by (vault_cluster, mount) (ALERTS{alertname="VaultMountSlow", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="mount-slow"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: clients-failing
        annotations:
          summary: "Requests to {{ $labels.mount }} of {{ $labels.vault_cluster }} hang, or take far longer than usual."
          description: "Next: Check that the leader reaches the backend of {{ $labels.mount }}, such as its database or directory, and that it answers. No step-down now: every request would hang until those to {{ $labels.mount }} have ended."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}&mount={{ $labels.mount | urlquery }}"
      - alert: VaultMountUnavailable
        expr: |
          max by (vault_cluster, mount) (sealwatch_problem{problem="mount-unavailable"}) == 1
          or
          max by (vault_cluster, mount) (ALERTS{alertname="VaultMountUnavailable", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="mount-unavailable"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: clients-failing
        annotations:
          summary: "{{ $labels.mount }} of {{ $labels.vault_cluster }} is unavailable: every request to it fails."
          description: "Next: If its plugin is missing, install and register it on every node, then run `vault plugin reload -mounts={{ $labels.mount }}`. Do not disable the mount: that deletes its data."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}&mount={{ $labels.mount | urlquery }}"
      - alert: VaultNoStandby
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="no-standby"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNoStandby", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="no-standby"}) == 0
        for: 5m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_cluster }} has no healthy standby to take over from {{ $labels.vault_node }}."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='no-standby'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}Start and unseal a standby.{{ end }} No restart now: no other node can take over."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultTelemetryOff
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="no-telemetry"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultTelemetryOff", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="no-telemetry"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "Telemetry is off on {{ $labels.vault_node }}, so sealwatch cannot check the writes, leases, quotas and audit devices of {{ $labels.vault_cluster }}."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='no-telemetry'}` $labels.vault_cluster $labels.vault_node | query }}Add a `telemetry` stanza with `prometheus_retention_time` (24 hours) and `disable_hostname` to every node's configuration file. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Add a `telemetry` stanza with `prometheus_retention_time` (24 hours) and `disable_hostname` to every node's configuration file. Then restart one after the other, the leader last.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultNodeWithoutStorage
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="node-without-storage"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeWithoutStorage", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="node-without-storage"}) == 0
        for: 2m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }} of {{ $labels.vault_cluster }} cannot use its storage."
          description: "Next: Check the storage, and the connection to it from {{ $labels.vault_node }}: its network, its credentials, and its Consul agent if it has one. No restart now: {{ $labels.vault_node }} cannot be unsealed without the storage."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultNodeNotMember
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="non-member"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeNotMember", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="non-member"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }} is not a raft member of {{ $labels.vault_cluster }}, and can only join empty."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='non-member'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}With {{ $labels.vault_node }} stopped, move its raft data aside. Start it with an empty data directory, and only then unseal it if it needs key shares.{{ end }} No start with old data now: nodes with old data can elect their own leader, which loses all newer writes."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultCeremonyOpen
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="open-ceremony"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultCeremonyOpen", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="open-ceremony"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "Somebody has started to generate a root token or to rekey {{ $labels.vault_cluster }}."
          description: "Next: Ask the key holders whether it is theirs, and do not enter a share for an attempt that you did not see start. If it is nobody's, cancel it: `vault operator generate-root -cancel`, or `vault operator rekey -cancel -nonce=…` with the nonce that `-status` shows (for recovery keys, both with `-target=recovery`)."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultSealOutdated
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="outdated-seal"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultSealOutdated", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="outdated-seal"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: recover-cluster
        annotations:
          summary: "The seal of {{ $labels.vault_cluster }} was migrated, but {{ $labels.vault_node }} still has the old seal in its configuration."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='outdated-seal'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}Give {{ $labels.vault_node }} the `seal` configuration of the active node first, and only then start or restart it.{{ end }} No unsealing now: {{ $labels.vault_node }} needs the new seal in its configuration first, or it could migrate the seal back. No step-down now: {{ $labels.vault_node }} could take over with the old seal."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/recover-cluster?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultNodeOutdated
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="outdated-version"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeOutdated", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="outdated-version"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: recover-cluster
        annotations:
          summary: "{{ $labels.vault_node }} of {{ $labels.vault_cluster }} needs an upgrade: a newer version has been active, and an older one may misread its data."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='outdated-version'}` $labels.vault_cluster $labels.vault_node | query }}To go back to the older version instead, start the runbook rollback-upgrade. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Install the newer version on {{ $labels.vault_node }} first, and only then start or restart it. To go back to the older version instead, start the runbook rollback-upgrade.{{ end }} No unsealing now: {{ $labels.vault_node }} needs the newer version first. No step-down now: {{ $labels.vault_node }} could take over with its older version."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/recover-cluster?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultPkiExpiryImminent
        expr: |
          max by (vault_cluster, mount) (sealwatch_problem{problem="pki-expiry-imminent"}) == 1
          or
          max by (vault_cluster, mount) (ALERTS{alertname="VaultPkiExpiryImminent", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="pki-expiry-imminent"}) == 0
            and on (vault_cluster, mount) max_over_time(sealwatch_problem{problem="pki-expiry-imminent"}[1h])
        for: 30s
        labels:
          severity: critical
          runbook: clients-failing
        annotations:
          summary: "Clients of {{ $labels.mount }} ({{ $labels.vault_cluster }}) fail now or within a day: an issuer or its CRL expires."
          description: "Next: Replace the issuer, or rebuild the CRL. `sealwatch status {{ $labels.vault_cluster }}` says which, with the command."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}&mount={{ $labels.mount | urlquery }}"
      - alert: VaultKeySharesRejected
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="rejected-shares"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultKeySharesRejected", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="rejected-shares"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: sealed-node
        annotations:
          summary: "Enough key shares were entered at {{ $labels.vault_node }} of {{ $labels.vault_cluster }}, and it is still sealed: they seem to be the wrong ones."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='rejected-shares'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}If the unseal was reset or the node restarted at that moment, continue unsealing. Otherwise, entering the same shares again changes nothing. If a snapshot was restored, restart {{ $labels.vault_node }}, which is sealed anyway, and use the key shares of the cluster that the snapshot is from.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/sealed-node?cluster={{ $labels.vault_cluster | urlquery }}{{ with $labels.vault_node }}&node={{ . | urlquery }}{{ end }}"
      - alert: VaultNodeRemoved
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="removed-node"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeRemoved", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="removed-node"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: sealed-node
        annotations:
          summary: "{{ $labels.vault_node }} was removed from {{ $labels.vault_cluster }}, and cannot be unsealed."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='removed-node'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}If it should rejoin, stop it, empty its data directory, start it and unseal it: it joins as a new node. If it is not needed, stop it and take it out of sealwatch's configuration.{{ end }} No unsealing now: {{ $labels.vault_node }} was removed, and Vault refuses to unseal it."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/sealed-node?cluster={{ $labels.vault_cluster | urlquery }}{{ with $labels.vault_node }}&node={{ . | urlquery }}{{ end }}"
      - alert: VaultRequestLimit
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="request-limit"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultRequestLimit", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="request-limit"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "A rate limit quota of {{ $labels.vault_cluster }} rejects sealwatch, and all clients at the same address. No node has failed."
          description: "Next: Raise the limit from another address: read `sys/quotas/rate-limit/NAME` first and write back all of its fields, because those that are missing are lost. Or exempt what sealwatch reads: `rate_limit_exempt_paths` in `sys/quotas/config`."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultRequestsFail
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="requests-fail"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultRequestsFail", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="requests-fail"}) == 0
        for: 2m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }}, the leader of {{ $labels.vault_cluster }}, answers many requests with a server error."
          description: "Next: Look for `error` in the audit log of {{ $labels.vault_node }}: it names the path and the cause of each."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultNamespaceSealed
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="sealed-namespace"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNamespaceSealed", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="sealed-namespace"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="sealed-namespace"}[1h])
        for: 2m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "A namespace of {{ $labels.vault_cluster }} is sealed, so every request to that namespace fails."
          description: "Next: Ask its owner whether it was sealed on purpose. To unseal it, each of its key holders runs `bao namespace unseal NAME`, with `-namespace=PARENT` before a nested one's name. The cluster's own key shares do not fit."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultSecretStoreFailing
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="secret-store-failing"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultSecretStoreFailing", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="secret-store-failing"}) == 0
        for: 5m
        labels:
          severity: warning
          runbook: clients-failing
        annotations:
          summary: "A secret store or its operator cannot sync from {{ $labels.vault_cluster }}: Kubernetes Secrets keep their old values."
          description: "Next: Fix the store or operator that `sealwatch status {{ $labels.vault_cluster }}` names. Do not delete the Secrets."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultSecretsNotSynced
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="secrets-not-synced"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultSecretsNotSynced", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="secrets-not-synced"}) == 0
        for: 15m
        labels:
          severity: warning
          runbook: clients-failing
        annotations:
          summary: "Some Kubernetes Secrets are not synced from {{ $labels.vault_cluster }}: they are missing or keep their old values."
          description: "Next: Check the path, role and policy of those that `sealwatch status {{ $labels.vault_cluster }}` names."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultSeveralClusters
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="several-clusters"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultSeveralClusters", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="several-clusters"}) == 0
        for: 1m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "The nodes of {{ $labels.vault_cluster }} are several clusters instead of one, and it is unknown which of them is {{ $labels.vault_cluster }}."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='several-clusters'}` $labels.vault_cluster $labels.vault_node | query }}Nodes were probably initialised one by one instead of joined. To have sealwatch know the right one at once, set clusters[].clusterId to its id. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Nodes were probably initialised one by one instead of joined. Keep the one that has your data; stop the others, empty their data directories and let them join it. To have sealwatch know the right one at once, set clusters[].clusterId to its id.{{ end }} No step-down now: it is not known which node is the leader of {{ $labels.vault_cluster }}. No removal from raft now: it is not known which node has the data. No `peers.json` now: the nodes do not have the same data."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultStorageSlow
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="slow-storage"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultStorageSlow", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="slow-storage"}) == 0
        for: 5m
        labels:
          severity: warning
          runbook: high-latency
        annotations:
          summary: "The storage of {{ $labels.vault_cluster }} is slow, and requests wait for it."
          description: "Next: Check the storage's load, locks and disks, and the network to it. Another leader would wait just as long."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/high-latency?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultNodeServesOldSecrets
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="stale-node"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultNodeServesOldSecrets", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="stale-node"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="stale-node"}[1h])
        for: 30s
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }} was removed from {{ $labels.vault_cluster }} and still answers reads, with the secrets that it had then."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='stale-node'}` $labels.vault_cluster $labels.vault_node | query }}Take {{ $labels.vault_node }} out of the load balancer at once. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Take {{ $labels.vault_node }} out of the load balancer at once. Then stop it. If it is to come back, empty its data directory before it starts: it joins as a new node.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultStandbyStalled
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="stalled-standby"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultStandbyStalled", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="stalled-standby"}) == 0
        for: 5m
        labels:
          severity: warning
          runbook: lost-peer
        annotations:
          summary: "{{ $labels.vault_node }} of {{ $labels.vault_cluster }} gets no new data, although the leader writes."
          description: "Next: Check the disk and the log of {{ $labels.vault_node }}, and whether it and the leader reach each other's cluster port (8201). If its log shows that it is copying a large snapshot from the leader, let it finish."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lost-peer?cluster={{ $labels.vault_cluster | urlquery }}{{ with $labels.vault_node }}&node={{ . | urlquery }}{{ end }}"
      - alert: VaultStandbyFails
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="standby-fails"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultStandbyFails", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="standby-fails"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="standby-fails"}[1h])
        for: 1m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }} of {{ $labels.vault_cluster }} is unsealed, but fails a request that the leader serves."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='standby-fails'}` $labels.vault_cluster $labels.vault_node | query }}Take {{ $labels.vault_node }} out of the load balancer. Look for the cause in its log. Check its audit devices and its disk. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Take {{ $labels.vault_node }} out of the load balancer. Look for the cause in its log. Check its audit devices and its disk. If they work, restart {{ $labels.vault_node }} with its data and unseal it.{{ end }} No removal from raft now: {{ $labels.vault_node }} runs and has its data."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultStorageDown
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="storage-down"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultStorageDown", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="storage-down"}) == 0
        for: 30s
        labels:
          severity: critical
          runbook: no-leader
        annotations:
          summary: "The nodes of {{ $labels.vault_cluster }} cannot use their storage: requests fail."
          description: "Next: Bring back the storage, or the network to it. The nodes then recover by themselves. No restart now: a node cannot be unsealed without its storage. No step-down now: no node can take over without the storage."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/no-leader?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultTokenExpiresSoon
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="token-expires"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultTokenExpiresSoon", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="token-expires"}) == 0
        for: 30s
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "The token {{ $labels.vault_node }} ({{ $labels.vault_cluster }}) expires soon or is no longer valid."
          description: "Next: Renew it (`vault token renew -accessor ACCESSOR`), or give its application a new one and update `clients.tokens`."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultTokenExpiryImminent
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="token-expiry-imminent"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultTokenExpiryImminent", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="token-expiry-imminent"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="token-expiry-imminent"}[1h])
        for: 30s
        labels:
          severity: critical
          runbook: clients-failing
        annotations:
          summary: "The token {{ $labels.vault_node }} ({{ $labels.vault_cluster }}) expires within a day or has just become invalid: its application loses Vault."
          description: "Next: Renew it (`vault token renew -accessor ACCESSOR`), or give its application a new one and update `clients.tokens`."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/clients-failing?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultTooFewVoters
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="too-few-voters"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultTooFewVoters", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="too-few-voters"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="too-few-voters"}[1h])
        for: 15m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_cluster }} has fewer voters than it should: one failure takes it down."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='too-few-voters'}` $labels.vault_cluster $labels.vault_node | query }}Stop every planned restart and upgrade of it. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Stop every planned restart and upgrade of it. Let a node join in place of the one that was removed: start it with an empty data directory, and unseal it.{{ end }} No restart now: {{ $labels.vault_cluster }} would lose quorum."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultTwoLeaders
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="two-leaders"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultTwoLeaders", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="two-leaders"}) == 0
        for: 1m
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_cluster }} has several leaders (split brain): writes to one do not reach the others."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='two-leaders'}` $labels.vault_cluster $labels.vault_node | query }}They have one cluster id and separate data: a disk was copied, or `peers.json` was written on two sides. Find out whose data your clients need. Take the others out of the load balancer. The usual next step is not safe now: `sealwatch status` says why.{{ else }}They have one cluster id and separate data: a disk was copied, or `peers.json` was written on two sides. Find out whose data your clients need. Take the others out of the load balancer. Then stop them, empty their data directories and let them join again.{{ end }} No step-down now: the nodes do not follow one leader. No removal from raft now: it is not known which side has the data that is needed. No `peers.json` now: it would hide what was written on the other side."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultSealMigrationUnfinished
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="unfinished-seal-migration"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultSealMigrationUnfinished", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="unfinished-seal-migration"}) == 0
        for: 1h
        labels:
          severity: warning
          runbook: seal-migration
        annotations:
          summary: "A seal migration of {{ $labels.vault_cluster }} is half done: {{ $labels.vault_node }} has another seal than the storage."
          description: "Next: Ask the person who began the migration, and finish it with the runbook seal-migration. The way back is under Rollback on that runbook's page. No step-down now: {{ $labels.vault_node }} would migrate the seal as soon as it takes over."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/seal-migration?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultMemberUnheard
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="unheard-member"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultMemberUnheard", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="unheard-member"}) == 0
        for: 5m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "A member of {{ $labels.vault_cluster }} does not answer its leader: it is sealed, stopped or disconnected."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='unheard-member'}` $labels.vault_cluster $labels.vault_node | query }}Run `vault status` on its machine. sealwatch has only one address and cannot ask it. The usual next step is not safe now: `sealwatch status` says why.{{ else }}Run `vault status` on its machine. Then start or unseal it. sealwatch has only one address and cannot ask it.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultKeySharesDiffer
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="unlike-shares"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultKeySharesDiffer", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="unlike-shares"}) == 0
        for: 1m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "Nodes of {{ $labels.vault_cluster }} ask for different numbers of key shares: they do not have the same data."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='unlike-shares'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}If a snapshot of another cluster was restored, restart the sealed nodes that still ask for the old number, and unseal them with the key shares of the cluster that the snapshot is from.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultLeaderUnreachable
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="unreachable-leader"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultLeaderUnreachable", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="unreachable-leader"}) == 0
            and on (vault_cluster, vault_node) max_over_time(sealwatch_problem{problem="unreachable-leader"}[1h])
        for: 30s
        labels:
          severity: critical
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_node }}, the leader of {{ $labels.vault_cluster }}, serves requests through its standbys, but new connections to it time out."
          description: "Next: Look for `too many open files` in its log. If it has too many open files, raise the limit with `prlimit --pid PID --nofile=65536`, and find the client that leaves connections open. Otherwise check the proxy or firewall in front of {{ $labels.vault_node }}. No restart now: {{ $labels.vault_node }} still handles requests, and a restart does not stop a client that leaks connections. No removal from raft now: {{ $labels.vault_node }} is active and handles requests. No `peers.json` now: {{ $labels.vault_node }} is active and handles requests."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultUnsealedDuringSeal
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="unsealed-during-seal"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultUnsealedDuringSeal", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="unsealed-during-seal"}) == 0
        for: 30s
        labels:
          severity: critical
          runbook: emergency-seal
        annotations:
          summary: "{{ $labels.vault_node }} is unsealed, although {{ $labels.vault_cluster }} is meant to be sealed: stolen tokens may work there."
          description: "Next: Close {{ $labels.vault_node }} with emergency-seal, and find out what unsealed it. If the incident is over, lift the seal with reopen-after-seal."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/emergency-seal?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultSealUnverified
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="unverified-seal"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultSealUnverified", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="unverified-seal"}) == 0
        for: 30s
        labels:
          severity: critical
          runbook: emergency-seal
        annotations:
          summary: "{{ $labels.vault_node }} may still be unsealed: it does not answer, and nobody has seen it sealed or stopped since {{ $labels.vault_cluster }} was sealed."
          description: "Next: End the process of {{ $labels.vault_node }} from its host's console (SIGKILL if frozen), or power the host off. Then confirm that in emergency-seal."
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/emergency-seal?cluster={{ $labels.vault_cluster | urlquery }}"
      - alert: VaultVoteWithoutNode
        expr: |
          max by (vault_cluster, vault_node) (sealwatch_problem{problem="vote-without-node"}) == 1
          or
          max by (vault_cluster, vault_node) (ALERTS{alertname="VaultVoteWithoutNode", alertstate="firing"})
            and on (vault_cluster) max by (vault_cluster) (sealwatch_problem_judged{problem="vote-without-node"}) == 0
        for: 5m
        labels:
          severity: warning
          runbook: lost-member
        annotations:
          summary: "Raft of {{ $labels.vault_cluster }} counts the vote of a member that does not answer and is not a configured node."
          description: "Next: {{ if printf `sealwatch_problem_advice_withheld{vault_cluster=%q,vault_node=%q,problem='vote-without-node'}` $labels.vault_cluster $labels.vault_node | query }}The usual next step is not safe now: `sealwatch status` says why.{{ else }}If its machine is gone for good, the runbook lost-member removes it from raft. If its machine can return, bring it back, and name it in clusters[].nodes.{{ end }}"
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/lost-member?cluster={{ $labels.vault_cluster | urlquery }}"
