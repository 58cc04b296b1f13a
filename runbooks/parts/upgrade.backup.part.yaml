# Takes the backup that a rollback needs.
steps:
  - id: snapshot
    title: Take a snapshot
    when: on_raft && !steps.ready.leader_done && !saves_by_hand
    do: vault.snapshot-save
    with: { name: "${snapshot_name}" }
    fold: true
  - { use: manual-snapshot, when: saves_by_hand, with: { name: "${snapshot_name}" } }
  - id: storage_backup
    title: Back up ${nodes.storage}
    when: "!on_raft && !steps.ready.leader_done"
    manual: Use the storage's own tool, and verify the backup.
    commands:
      - when: nodes.storage == "consul"
        run: ${newFileCommand(snapshot_name)} && consul snapshot save ${snapshot_name}
      - when: nodes.storage == "postgresql"
        run: ${newFileCommand(snapshot_name)} && pg_dump --format=custom --file=${snapshot_name} DATABASE
    labels: { done: Backup verified }
names:
  saves_by_hand: has(steps.own_snapshot) && steps.own_snapshot.answer
