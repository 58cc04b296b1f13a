import type { HelpTexts } from "./command-help.ts";

export const BACKUP_HELP: HelpTexts = {
  snapshot: {
    description: `Saves, verifies and downloads Raft snapshots. A backup destination is an entry of
      \`clusters[].backups\` in the configuration, such as a directory or a bucket.`,
  },
  "snapshot save": {
    summary: "Take a snapshot now, and verify it.",
    description: `Takes a Raft snapshot from the active node, verifies it, and saves it in a file or a backup
      destination. Use it before risky work. It deletes no older snapshot.`,
    arguments: { file: "The file to write. Leave it out to save the snapshot in a backup destination." },
  },
  "snapshot inspect": {
    summary: "Verify a snapshot, and show what a restore needs.",
    description: `Verifies a snapshot's checksums, and shows what you need to restore it. The command only reads, and
      it needs no unseal key.

      The exit code is 1 if the snapshot is not intact, and 2 if it cannot be read.`,
    arguments: { "file-or-url": "A file, - for standard input, or an https, s3, gs or azure URL." },
  },
  "snapshot fetch": {
    summary: "Download the newest intact snapshot.",
    description: `Copies the newest intact snapshot from a cluster's backup destinations into a new file. Use it
      before a restore. It works while Vault is down.

      The exit code is 1 if there is no intact snapshot.`,
    arguments: { file: "The file to write. It must not exist yet." },
  },
  store: {
    description: `Maintains the store, which is sealwatch's own database of runs and approvals. To back up Vault's
      data, use \`sealwatch snapshot\`.`,
  },
  "store backup": {
    summary: "Copy sealwatch's database into a new file.",
    description: `Copies the store, sealwatch's own database, into a new file. sealwatch can keep running during the
      backup.`,
    arguments: { file: "The file to write. It must not exist yet." },
  },
  "store restore": {
    summary: "Replace sealwatch's database with a backup.",
    description: `Restores the store, sealwatch's own database, from a backup. Stop sealwatch first. The restore
      cancels all open approvals and signs everyone out.`,
    arguments: { file: "A file that `sealwatch store backup` wrote. Leave it out if you give --in-place." },
  },
  "store prune": {
    summary: "Delete old finished runs.",
    description: `Deletes old finished runs, and old notes on incidents, from sealwatch's own database. It keeps the
      newest run for each combination of runbook, cluster and result.`,
  },
};
