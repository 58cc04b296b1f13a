import { systemClock } from "../../src/app/system.ts";

/** Alertmanager's webhook of a sealwatch. */
export type Webhook = { readonly address: string; readonly token: string };

/** When each firing alert began: a repeat with a later start would be a new incident. */
const starts = new Map<string, number>();

/** When each alert last resolved: Prometheus begins the next one after that, and an earlier start would be a late repeat. */
const resolvedAt = new Map<string, number>();

/** Says as Alertmanager that an alert with these labels fires or is resolved. */
export async function sendAlert(
  { address, token }: Webhook,
  status: "firing" | "resolved",
  labels: Readonly<Record<string, string>>,
): Promise<void> {
  const key = `{}:{alertname="${labels["alertname"]}"}`;
  const now = systemClock.now();
  const startsAt = starts.get(address + key) ?? Math.max(now - 60_000, (resolvedAt.get(address + key) ?? 0) + 1);
  if (status === "firing") starts.set(address + key, startsAt);
  else {
    starts.delete(address + key);
    resolvedAt.set(address + key, now);
  }
  const alert = {
    status,
    labels,
    annotations: { summary: `${labels["alertname"]} of ${labels["vault_cluster"]}` },
    startsAt: new Date(startsAt).toISOString(),
    ...(status === "resolved" && { endsAt: new Date(now).toISOString() }),
    fingerprint: key,
  };
  const response = await fetch(`${address}/alertmanager`, {
    method: "POST",
    headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
    body: JSON.stringify({ version: "4", groupKey: key, status, alerts: [alert] }),
  });
  if (response.status !== 200) throw new Error(`the webhook answered ${response.status}: ${await response.text()}`);
}
