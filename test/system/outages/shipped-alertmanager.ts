import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { parse } from "yaml";
import { z } from "zod";
import { parseDuration } from "../../../src/lib/duration.ts";
import { ALERTS } from "../alerts/read-alerts.ts";
import { startAlertmanagerWith, type RunningAlertmanager } from "../../support/alertmanager.ts";
import type { Webhook } from "../../support/send-alert.ts";

const Notification = z.object({
  receiver: z.string(),
  alerts: z.array(z.object({ status: z.enum(["firing", "resolved"]), labels: z.record(z.string(), z.string()) })),
});

/** An alert as it arrived at a receiver other than sealwatch. */
export type Paged = z.infer<typeof Notification>["alerts"][number] & { readonly receiver: string };

/** A real Alertmanager with the configuration that people copy. */
export type ShippedAlertmanager = RunningAlertmanager & { readonly paged: () => readonly Paged[] };

type Route = Readonly<Record<string, unknown>> & { readonly routes?: readonly Route[] };
type Hook = { readonly http_config?: { readonly authorization?: object } };
type Receiver = { readonly name: string; readonly webhook_configs?: readonly Hook[] };
type Example = { readonly route: Route; readonly receivers: readonly Receiver[] };

/** What Alertmanager takes where the top route names no time. */
const DEFAULT_TIMES = { group_wait: "30s", group_interval: "5m", repeat_interval: "4h" };

/**
 * Starts Alertmanager with `alerts/alertmanager.example.yaml`. Its times are divided by `speed`, down to one second,
 * and its receivers get addresses: sealwatch's, or that of a pager that records what it receives.
 */
export async function startShippedAlertmanager(
  directory: string,
  sealwatch: Webhook,
  speed: number,
): Promise<ShippedAlertmanager> {
  await using resources = new AsyncDisposableStack();
  const pager = resources.use(await startPager());
  const tokenFile = join(directory, "sealwatch-token");
  await writeFile(tokenFile, sealwatch.token, { mode: 0o600 });
  const example = parse(await readFile(`${ALERTS}alertmanager.example.yaml`, "utf8")) as Example;
  const toSealwatch = ({ http_config: http, ...hook }: Hook) => ({
    ...hook,
    url: `${sealwatch.address}/alertmanager`,
    http_config: { ...http, authorization: { ...http?.authorization, credentials_file: tokenFile } },
  });
  const receivers = example.receivers.map(({ name, webhook_configs: hooks = [] }) => ({
    name,
    webhook_configs: name === "sealwatch" ? hooks.map(toSealwatch) : [{ url: pager.address }],
  }));
  const route = faster({ ...DEFAULT_TIMES, ...example.route }, speed);
  const running = resources.use(await startAlertmanagerWith(directory, { ...example, route, receivers }));
  const held = resources.move();
  const stop = async (): Promise<void> => await held.disposeAsync();
  return { ...running, paged: () => pager.paged, stop, [Symbol.asyncDispose]: stop };
}

function faster(route: Route, speed: number): Route {
  const times = Object.keys(DEFAULT_TIMES).flatMap((key) => {
    const shipped = route[key];
    if (typeof shipped !== "string") return [];
    return [[key, `${Math.max(1, Math.round((parseDuration(shipped) ?? Number.NaN) / 1000 / speed))}s`] as const];
  });
  return { ...route, ...Object.fromEntries(times), routes: (route.routes ?? []).map((each) => faster(each, speed)) };
}

async function startPager() {
  const paged: Paged[] = [];
  const note = (body: unknown): void => {
    const { receiver, alerts } = Notification.parse(body);
    paged.push(...alerts.map((alert) => ({ ...alert, receiver })));
  };
  const server = createServer((request, response) => {
    void json(request)
      .then(note)
      .then(
        () => response.end(),
        () => response.writeHead(400).end(),
      );
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { address, paged, [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose]() };
}
