export const REVIEW_FILE = "REVIEW.md";
export const SCRIPT_FILE = "vault-setup.sh";
export const ADDITIONS_FILE = "server-additions.hcl";
export const MANIFEST_FILE = "slack-manifest.yaml";
export const ALERTMANAGER_FILE = "alertmanager/alertmanager.yml";

/** This file is written into the directory `prometheus`. */
export const RULES_FILE = "sealwatch.rules.yaml";
