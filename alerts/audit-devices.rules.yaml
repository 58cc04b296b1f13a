# A cluster that depends on one audit device, or has none.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-audit-devices
    rules:
      - record: cluster:sealwatch_threshold:last
        labels: { name: auditDevices }
        expr: |
          max by (vault_cluster) (sealwatch_threshold{name="auditDevices"})
          or max by (vault_cluster) (last_over_time(sealwatch_threshold{name="auditDevices"}[1h]))
          or 2 * group by (vault_cluster) (last_over_time(sealwatch_audit_devices[15m]))

      - alert: VaultAuditDevicesTooFew
        # A request needs one device that writes, so a second one saves the cluster from a full disk. It does not save
        # it from a device that blocks, which is why the advice names the kind. The wait leaves time to replace a
        # device, and `last_over_time` keeps the alert through an election.
        expr: |
          max by (vault_cluster) (last_over_time(sealwatch_audit_devices[15m]))
            < on (vault_cluster) cluster:sealwatch_threshold:last{name="auditDevices"}
        for: 1h
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: "{{ $labels.vault_cluster }} has too few audit devices: {{ $value }}."
          description: >-
            With one device, every request is refused while that device cannot write. Without a device, nothing records
            who reads secrets.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster }}&alert=VaultAuditDevicesTooFew"
