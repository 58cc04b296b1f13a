# A cluster that depends on one audit device, or has none.
# See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-audit-devices
    rules:
      - alert: VaultAuditDevicesTooFew
        # A request needs one device that writes, so a second one saves the cluster from a full disk. It does not save
        # it from a device that blocks, which is why the advice names the kind. The wait leaves time to replace a
        # device, and `last_over_time` keeps the alert through an election.
        expr: |
          max by (vault_cluster) (last_over_time(sealwatch_audit_devices[15m]))
            < 2 # threshold auditDevices: Audit devices that a cluster should have.
        for: 1h
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: >-
            {{ $labels.vault_cluster }} has
            {{ if eq $value 0.0 }}no audit device: nothing records who reads its secrets.
            {{- else if eq $value 1.0 }}one audit device only: when that cannot write, every request is refused.
            {{- else }}fewer audit devices than it should have.{{ end }}
          description: >-
            Audit devices: {{ $value }}. A second one keeps {{ $labels.vault_cluster }} serving when the first fails.
            One that blocks still holds up every request, so do not use a named pipe or a network disk.
            Next: add a file device on a local disk of its own, whose path exists on every node. On HashiCorp's Vault:
            `vault audit enable -path=NAME file file_path=PATH`. On OpenBao: the same `audit` block in the configuration
            of every node.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}&alert=VaultAuditDevicesTooFew"
