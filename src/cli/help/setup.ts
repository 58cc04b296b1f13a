import { CLUSTER_ARGUMENT, type HelpTexts } from "./command-help.ts";

export const SETUP_HELP: HelpTexts = {
  demo: {
    description: `Starts a simulated Vault cluster, sealwatch and a stand-in for Slack on this machine. Use it to try
      sealwatch: you cause a failure, and repair it with a runbook. The demo needs no configuration, does not touch
      your clusters, and keeps nothing after it exits.`,
  },
  init: {
    description: `Writes the files that set up sealwatch for the cluster at VAULT_ADDR or BAO_ADDR. It reads the
      cluster, and asks you for what it cannot find out. Options answer those questions in advance.

      The files include sealwatch's configuration, a script that creates its Vault policies and logins, and the
      configuration for Prometheus and Alertmanager. REVIEW.md summarises them for a reviewer. The command changes
      nothing in Vault, and overwrites no file.

      With --exporter-only, it sets up only the metrics and the alerts.`,
  },
  serve: {
    description: `Runs the sealwatch server until you stop it. The server provides the Prometheus metrics and the web
      UI. If you have configured them, it also runs the Slack bot and receives Alertmanager's webhook.

      Without a configuration file, it exports the metrics of the cluster at VAULT_ADDR or BAO_ADDR.`,
  },
  config: {
    description: "Checks sealwatch's configuration file.",
  },
  "config check": {
    summary: "Check the configuration and the runbooks for errors.",
    description: `Checks the configuration file and the runbooks, and prints the line and column of each error. Use
      it before you start or reload sealwatch. It opens no connection and changes nothing. To test the connections
      too, use \`sealwatch doctor\`.

      The exit code is 2 if there is an error.`,
    arguments: { file: "The configuration file. Default: the file that --config names." },
  },
  doctor: {
    description: `Tests sealwatch's setup, and shows how to fix each problem. It checks the Vault nodes, sealwatch's
      tokens and policies, and every configured service. Use it after you install sealwatch or change its
      configuration. During an outage of Vault, start with \`sealwatch status\`.

      To test its permissions, sealwatch logs in to Vault, and creates and revokes short-lived tokens. It changes
      nothing else in Vault. To test its store, it makes a write that leaves the store's content as it is.

      The exit code is 1 if there is a problem.`,
    arguments: CLUSTER_ARGUMENT,
  },
  policy: {
    description: `Prints the Vault policy that your configuration and runbooks need. Use it to set up sealwatch's
      access, and again after you add a runbook or a collector. You can print these parts:

      - \`all\`: the policy for sealwatch's own token. This is the default.
      - \`exporter\`: the part of \`all\` that the metrics need.
      - \`runbooks\`: the part of \`all\` that the runbooks need.
      - \`operator\`: the policy for the login that creates a short-lived token for each approved change.
      - \`actions\`: a script that writes the policies and the token role for those short-lived tokens.
      - \`snapshots\`: the policy for the login that takes snapshots.
      - \`drill\`: the policy for \`sealwatch drill restore\`.
      - \`hardening\`: the policy for \`sealwatch doctor --hardening\`.
      - \`investigation\`: the policy for \`sealwatch audit-log search\`.
      - \`kubernetes\`: the Kubernetes Roles for sealwatch's service account.
      - \`approle-auth\`: a script that sets up AppRole logins with their policies.
      - \`kubernetes-auth\`: the same script for Vault's Kubernetes auth method.

      The command changes nothing in Vault, so you apply the result yourself.`,
    arguments: { part: "What to print. Default: all." },
  },
  alerts: {
    description: `Prints sealwatch's alert rules for Prometheus, without those of features that your configuration does
      not use. Load the result into Prometheus yourself. The rules follow the configuration's \`thresholds\`. To see which alerts are firing, use \`sealwatch status\`.`,
    examples: ["sealwatch alerts --list", "sealwatch alerts --set VaultNodeSealed.for=5m --all"],
  },
  slack: {
    description: "Helps you to create and test sealwatch's Slack app.",
  },
  "slack check": {
    summary: "Test the Slack app against your configuration.",
    description: `Asks Slack whether the configured tokens, scopes, channels, user groups and people are valid. Use
      it after you install the app, or when the bot does not respond. It posts no message.

      The exit code is 1 if there is a problem.`,
  },
  "slack manifest": {
    summary: "Print the manifest from which Slack creates the app.",
    description: `Prints the Slack app manifest for your configuration. Paste it into Slack to create or update the
      app. The command does not contact Slack.`,
  },
  login: {
    description: `Signs you in to a running sealwatch server, and saves the session's token on this machine. You open
      a link in a browser, and type the code that the page shows. Afterwards, commands with --server work without a
      configuration file or a Vault token.`,
  },
  logout: {
    description: `Ends your session on a sealwatch server, and deletes the token that \`sealwatch login\` saved on
      this machine.`,
  },
  completion: {
    description: `Prints a script that completes sealwatch's commands, runbooks and cluster names in your shell. Load
      the script from your shell's startup file.`,
    arguments: { shell: "Your shell." },
  },
};
