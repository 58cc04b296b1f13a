import type { InvalidRunbook } from "../invalid-runbooks.ts";

/** Runbooks that contain a secret or ask for one. */
export const secrets: readonly InvalidRunbook[] = [
  {
    name: "invalid-ask-secret",
    findings: ['11:10: ... ("key share") ... "manual" step (secret-input)'],
  },
  {
    name: "invalid-secret-description",
    findings: ['9:35: ... ("root token") ... "manual" step (secret-input)'],
  },
  {
    name: "invalid-secret-flag",
    findings: ['9:22: unknown key "secret"; known: default, description, label, pattern, title, type (unknown-key)'],
  },
  {
    name: "invalid-secret-in-comment",
    findings: ["11:23: ... Vault token ... rotate ... (secret-in-text)"],
  },
  {
    name: "invalid-secret-input",
    findings: ['9:3: ... ("unseal key") ... "manual" step (secret-input)'],
  },
];
