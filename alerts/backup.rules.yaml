# Backups, measured where they land. See seal.rules.yaml for what all files here have in common.
groups:
  - name: sealwatch-backup
    rules:
      - alert: VaultBackupStale
        # Every configured destination, unless its job's newest backup is younger than two intervals. So it fires when the job never
        # made one (the time is 0) and when the destination cannot be listed (the time is missing). The intervals are always there.
        # An object from the future would be the newest until then, whatever came after it: a wrong clock must not suppress the alert.
        expr: |
          max by (vault_cluster, destination) (sealwatch_backup_interval_seconds)
            unless on (vault_cluster, destination) (
              abs(time() - max by (vault_cluster, destination) (sealwatch_backup_last_scheduled_timestamp_seconds))
                <= 2 * max by (vault_cluster, destination) (sealwatch_backup_interval_seconds)
            )
        for: 15m
        labels:
          severity: warning
          runbook: stale-backup
        annotations:
          summary: >-
            {{/* says */}}{{ with printf "sealwatch_problem{vault_cluster=%q,problem=~'stale-backup'}" $labels.vault_cluster | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "stale-backup" }}{{ $labels.vault_cluster }} has no recent backup from its backup job.{{ end }}{{ else -}}
            {{ $labels.vault_cluster }} has no recent backup from its backup job{{ end }} ({{ $labels.destination }})
          description: >-
            Whatever was written since the last backup is lost if {{ $labels.vault_cluster }} loses its storage.
            {{- $reports := printf "sealwatch_backup_reported_trouble{vault_cluster=%q,destination=%q}" $labels.vault_cluster $labels.destination }}
            {{ if query $reports }}Last success reported by{{ else }}The job's newest backup at{{ end }} {{ $labels.destination }}: {{ with printf "max(time() - sealwatch_backup_last_scheduled_timestamp_seconds{vault_cluster=%q,destination=%q} < time())" $labels.vault_cluster $labels.destination | query }}{{ . | first | value | humanizeDuration }} old{{ if lt (. | first | value) 0.0 }} (it is from the future: a clock is wrong){{ end }}{{ else }}none, or {{ if query $reports }}not known{{ else }}the destination cannot be listed{{ end }}{{ end }}.{{ with printf "%s == 1" $reports | query }} {{ if eq (first .).Labels.reason "suspended" }}Its job is suspended.{{ else }}Its last attempt failed.{{ end }}{{ end }}{{ with printf "sum(max by (reason) (sealwatch_backup_ignored_objects{vault_cluster=%q,destination=%q})) > 0" $labels.vault_cluster $labels.destination | query }} Entries there that do not count as backups: {{ . | first | value | printf "%.0f" }} (`sealwatch doctor` says why).{{ end }} Expected: one every {{ $value | humanizeDuration }}.
            Next: {{/* helps */}}{{ with printf "sealwatch_problem{vault_cluster=%q,problem=~'stale-backup'}" $labels.vault_cluster | query }}{{ $found := first . }}{{ if eq $found.Labels.problem "stale-backup" }}Check the backup job and its last output, then whether sealwatch can list the backup destination.{{ end }}{{ else -}}
            look at the job that makes the backups, then at whether sealwatch can list the destination (sealwatch_backup_listing_success).{{ end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/stale-backup?cluster={{ $labels.vault_cluster | urlquery }}&destination={{ $labels.destination | urlquery }}"

      - alert: VaultBackupMissing
        # Worse than stale: there is nothing to restore at all. It names each destination, because each has a job to
        # look at. One that cannot be listed may hold a backup, so it is left to VaultBackupStale. So is one that only
        # reports (a CronJob) while its last success is unknown. Such a one has no count: a time of 0 says "never".
        expr: |
          (
            max by (vault_cluster, destination) (sealwatch_backup_objects)
              or max by (vault_cluster, destination) (sealwatch_backup_last_object_timestamp_seconds)
          ) == 0
            unless on (vault_cluster) sealwatch_backup_objects > 0
            unless on (vault_cluster) (
              sealwatch_backup_reported_trouble
                unless on (vault_cluster, destination)
              max by (vault_cluster, destination) (sealwatch_backup_last_object_timestamp_seconds) == 0
            )
            unless on (vault_cluster) max by (vault_cluster, destination) (sealwatch_backup_listing_success) == 0
        for: 15m
        labels:
          severity: warning
          runbook: stale-backup
        annotations:
          summary: >-
            {{ $labels.vault_cluster }} has no backup at {{ $labels.destination }}, nor anywhere else that sealwatch
            looks.
          description: >-
            If {{ $labels.vault_cluster }} loses its storage now, there is nothing to restore.
            {{- $here := printf "{vault_cluster=%q,destination=%q}" $labels.vault_cluster $labels.destination }}
            {{- if printf "sealwatch_backup_reported_trouble%s" $here | query }}
            {{ $labels.destination }} reports no success yet; sealwatch does not see the files of earlier jobs.{{ end }}
            {{- with printf "sealwatch_backup_reported_trouble%s == 1" $here | query }}
            {{ if eq (first .).Labels.reason "suspended" }}Its job is suspended.{{ else }}Its last attempt failed.{{ end }}{{ end }}
            {{- with printf "max(sealwatch_backup_partial_objects%s) > 0" $here | query }}
            Files there that are unfinished or no snapshot: {{ . | first | value | printf "%.0f" }}.{{ end }}
            {{- with printf "sum(max by (reason) (sealwatch_backup_ignored_objects%s)) > 0" $here | query }}
            Entries there with another file extension or cluster id, folders and links: {{ . | first | value | printf "%.0f" }}.{{ end }}
            Next: save a snapshot by hand today, then repair the job. `sealwatch doctor` says why files do not count.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/stale-backup?cluster={{ $labels.vault_cluster | urlquery }}&destination={{ $labels.destination | urlquery }}"

      - alert: VaultBackupShrunk
        # The loss as a share of the backup before, which is the newest size minus the change. Leases and tokens that
        # expire make a snapshot smaller every day, so only a large loss counts. The wait outlasts a file being written.
        expr: |
          max by (vault_cluster, destination) (
            100 * sealwatch_backup_last_object_size_change_bytes
              / (sealwatch_backup_last_object_size_change_bytes - sealwatch_backup_last_object_size_bytes)
          ) > 50 # threshold backupShrinkPercent: How much smaller a backup may be than the one before it.
        for: 15m
        labels:
          severity: warning
          runbook: restore-drill
        annotations:
          summary: >-
            The newest backup of {{ $labels.vault_cluster }} at {{ $labels.destination }} is
            {{ $value | printf "%.0f" }}% smaller than the one before it.
          description: >-
            {{ $here := printf "{vault_cluster=%q,destination=%q}" $labels.vault_cluster $labels.destination }}
            {{- with printf "max(sealwatch_backup_last_object_size_bytes%s)" $here | query -}}
            It has {{ . | first | value | humanize1024 }}B. {{ end -}}
            Either much was deleted or revoked, or the file is incomplete or of another cluster. The alert resolves with
            the next backup, even if that is as small.
            Next: copy the backup before it to where retention cannot delete it. Then see what the newest holds with
            `sealwatch snapshot inspect --from {{ $labels.destination }}`, or restore it with the runbook.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/restore-drill?cluster={{ $labels.vault_cluster | urlquery }}&destination={{ $labels.destination | urlquery }}"

      - alert: VaultBackupUnverified
        # A backup that is neither known to be intact nor known to be corrupt; the latter is VaultBackupBroken's.
        # `min`: one replica that could read the file is enough. The wait outlasts a file being written.
        expr: |
          min by (vault_cluster, destination) (sum without (reason) (sealwatch_backup_last_object_unverified)) > 0
        for: 30m
        labels:
          severity: warning
          runbook: restore-drill
        annotations:
          summary: >-
            sealwatch cannot tell whether the newest backup of {{ $labels.vault_cluster }} at
            {{ $labels.destination }} is an intact snapshot.
          description: >-
            It counts as a backup without being verified.
            {{- $here := printf "vault_cluster=%q,destination=%q" $labels.vault_cluster $labels.destination }}
            {{- $inspect := printf "`sealwatch snapshot inspect --from %s`" $labels.destination }}
            {{- if printf "sealwatch_backup_last_object_unverified{%s,reason='unknown-format'} == 1" $here | query }}
            It does not look like a snapshot: it is corrupt, encrypted or packed again.
            Next: {{ $inspect }} says what it is. If this is intended, set `opaque: true` for the destination.
            {{- else if printf "sealwatch_backup_last_object_unverified{%s,reason='budget'} == 1" $here | query }}
            Reading it would exceed the budget for today
            {{- with printf "min(sealwatch_backup_verification_budget_bytes{%s})" $here | query }} ({{ . | first | value | humanize }}B){{ end }}.
            Next: verify it by hand with {{ $inspect }}. Then raise `verify.budget` of the destination, or set
            `verify: false`.
            {{- else }}
            sealwatch may not or could not read it, and tries again by itself.
            Next: {{ $inspect }} names the cause; it may be archived, or reading needs a right (s3:GetObject). If
            this is intended, set `opaque: true` for the destination.
            {{- end }}
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/restore-drill?cluster={{ $labels.vault_cluster | urlquery }}&destination={{ $labels.destination | urlquery }}"

      - alert: VaultBackupCopyBehind
        # Its backup is overdue while another destination has a much newer one: snapshots are made, and do not arrive
        # here. Both are measured in its own interval, so a weekly copy of hourly backups is not behind, and neither
        # is one of two that stopped together. A time of 0 and one in the future are VaultBackupStale's.
        expr: |
          (
            max by (vault_cluster) (sealwatch_backup_last_scheduled_timestamp_seconds <= time())
              - on (vault_cluster) group_right ()
            max by (vault_cluster, destination) (sealwatch_backup_last_scheduled_timestamp_seconds != 0)
          ) > max by (vault_cluster, destination) (sealwatch_backup_interval_seconds) / 2
          and
          (time() - max by (vault_cluster, destination) (sealwatch_backup_last_scheduled_timestamp_seconds))
            / max by (vault_cluster, destination) (sealwatch_backup_interval_seconds)
            > 1.25 # threshold backupCopyIntervals: Age of a copy, in its intervals, from which it is behind.
        for: 15m
        labels:
          severity: warning
          runbook: stale-backup
        annotations:
          summary: >-
            The backups of {{ $labels.vault_cluster }} at {{ $labels.destination }} are
            {{ $value | humanizeDuration }} behind those at another destination.
          description: >-
            A newer backup exists, but has not arrived at {{ $labels.destination }}. If the other destination is lost
            with the cluster, so is everything written in between.
            Next: look at the job that copies or uploads to {{ $labels.destination }}, at its credentials, and at the
            free space there.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/stale-backup?cluster={{ $labels.vault_cluster | urlquery }}&destination={{ $labels.destination | urlquery }}"

      - alert: VaultSnapshotFailing
        # Only with `take`. Each replica reports its own last attempt, and the latest of them counts. A replica that
        # restarts forgets its success, so a backup that landed after the failure refutes it too.
        expr: |
          max by (vault_cluster, destination) (
            sealwatch_snapshot_last_attempt_timestamp_seconds and sealwatch_snapshot_last_attempt_success == 0
          ) == max by (vault_cluster, destination) (sealwatch_snapshot_last_attempt_timestamp_seconds)
            unless on (vault_cluster, destination) (
              max by (vault_cluster, destination) (sealwatch_backup_last_scheduled_timestamp_seconds <= time())
                > max by (vault_cluster, destination) (sealwatch_snapshot_last_attempt_timestamp_seconds)
            )
        for: 15m
        labels:
          severity: warning
          runbook: diagnose
        annotations:
          summary: >-
            sealwatch fails to take snapshots of {{ $labels.vault_cluster }} for {{ $labels.destination }}.
          description: >-
            Its last attempt failed, and no backup has landed there since. It tries again by itself.
            Next: read the cause in sealwatch's log. The usual ones are a token that may not read snapshots, a
            destination that is full or refuses to be written, and an unavailable KMS.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/diagnose?cluster={{ $labels.vault_cluster | urlquery }}&alert=VaultSnapshotFailing"

      - alert: VaultRestoreDrillFailed
        # The second part: a firing alert does not resolve because the store is unavailable, which would read as "a drill passed".
        expr: |
          max by (vault_cluster, destination) (sealwatch_restore_drill_last_success) == 0
          or
          max by (vault_cluster, destination) (ALERTS{alertname="VaultRestoreDrillFailed", alertstate="firing"})
            and on (vault_cluster, destination) sealwatch_backup_interval_seconds
            unless on (vault_cluster, destination) sealwatch_restore_drill_last_timestamp_seconds
        for: 5m
        labels:
          severity: warning
          runbook: restore-drill
        annotations:
          summary: >-
            The last restore drill of {{ $labels.vault_cluster }} from {{ $labels.destination }} failed.
          description: >-
            Until a drill from there passes, do not count on restoring those backups.
            {{- with printf "time() - max(sealwatch_restore_drill_last_success_timestamp_seconds{vault_cluster=%q,destination=%q} > 0)" $labels.vault_cluster $labels.destination | query }}
            The last one that passed was {{ . | first | value | humanizeDuration }} ago.{{ end }}
            Next: `sealwatch doctor` and `/vault backup` say why it failed, and
            `sealwatch snapshot inspect --from {{ $labels.destination }}` whether the snapshot is intact and which key
            it needs. Remove the cause, then drill again.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/restore-drill?cluster={{ $labels.vault_cluster | urlquery }}&destination={{ $labels.destination | urlquery }}"

      - alert: VaultRestoreDrillOverdue
        # Only with `restoreDrill.every`, which one destination of a cluster shows. A drill from any destination counts,
        # and a time of 0 says "never". The wait lets a drill end that began when it was due. The second part is as above.
        expr: |
          max by (vault_cluster, destination) (sealwatch_restore_drill_interval_seconds)
            and on (vault_cluster) (
              max by (vault_cluster) (sealwatch_restore_drill_last_success_timestamp_seconds) == 0
                or time() - max by (vault_cluster) (sealwatch_restore_drill_last_success_timestamp_seconds)
                  > max by (vault_cluster) (sealwatch_restore_drill_interval_seconds)
            )
          or
          max by (vault_cluster, destination) (sealwatch_restore_drill_interval_seconds)
            and on (vault_cluster, destination) ALERTS{alertname="VaultRestoreDrillOverdue", alertstate="firing"}
            unless on (vault_cluster) sealwatch_restore_drill_last_success_timestamp_seconds
        for: 1h
        labels:
          severity: warning
          runbook: restore-drill
        annotations:
          summary: >-
            A restore drill of {{ $labels.vault_cluster }} is overdue.
          description: >-
            Only a restore proves a backup, and a drill should pass every {{ $value | humanizeDuration }}.
            {{- with printf "max(sealwatch_restore_drill_last_success_timestamp_seconds{vault_cluster=%q})" $labels.vault_cluster | query }}
            {{- if eq (. | first | value) 0.0 }} None has ever passed.
            {{- else }} The last one that passed was {{ printf "time() - %f" (. | first | value) | query | first | value | humanizeDuration }} ago.{{ end }}{{ end }}
            Next: start the runbook. `sealwatch snapshot inspect --from {{ $labels.destination }}` shows beforehand
            which key the drill needs.
          runbook_url: "{{ $externalLabels.sealwatch_url }}/runbooks/restore-drill?cluster={{ $labels.vault_cluster | urlquery }}&destination={{ $labels.destination | urlquery }}"
