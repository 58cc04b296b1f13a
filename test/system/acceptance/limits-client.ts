// Requests BASE/0, BASE/1 … with the clients that the further arguments name, in a process with a small heap.
import { createAlertmanagerClient } from "../../../src/alerting/alertmanager.ts";
import { createPrometheusClient } from "../../../src/alerting/prometheus.ts";
import { FailureError } from "../../../src/lib/failure.ts";
import { parseResponse } from "../../../src/vault/call.ts";
import { tokenAccessors } from "../../../src/vault/endpoints/tokens.ts";
import { createVaultTransport } from "../../../src/vault/transport.ts";

const timeoutMs = 60_000;

async function requestVault(address: string, limit: { readonly maxBytes?: number }) {
  const transport = createVaultTransport({ node: { name: "a", address }, tokens: {} });
  const response = await transport.request({ method: "GET", path: "a", token: "none", timeoutMs, ...limit });
  return parseResponse(transport, "a", tokenAccessors.response, response);
}

const CLIENTS: Record<string, (url: string) => Promise<unknown>> = {
  vault: async (url) => await requestVault(url, {}),
  accessors: async (url) => await requestVault(url, { maxBytes: tokenAccessors.maxBytes ?? 0 }),
  prometheus: async (url) => await createPrometheusClient({ url, timeoutMs }).query("up", new AbortController()),
  alertmanager: async (url) => await createAlertmanagerClient({ urls: [url], timeoutMs }).list(),
};

const [base, ...names] = process.argv.slice(2);
for (const [at, name] of names.entries()) {
  const outcome = await CLIENTS[name]?.(`${base}/${at}`).then(
    () => "read",
    (error: unknown) => (error instanceof FailureError ? error.reason : String(error)),
  );
  process.stdout.write(`${name} ${outcome}\n`);
}
