import { createHash } from "node:crypto";
import { metricsPage } from "../metrics-page.ts";
import { enveloped, raw, type Route, type RouteContext, type SimulatedResponse } from "../route.ts";

/** How many requests a noisy client has in flight. */
const NOISY_CLIENT_REQUESTS = 20;

/** The requests that wait for a database that does not respond. */
const HANGING = Array.from({ length: 12 }, () => "database/creds/app");
const HANGING_MS = 44_100;

const OWN_PATH = "sys/in-flight-req";

const GIB = 2 ** 30;

export const LOAD_ROUTES: readonly Route[] = [
  { method: "GET", path: "sys/metrics", needs: ["read"], onStandby: "redirected-by-vault", handle: handleMetrics },
  { method: "GET", path: OWN_PATH, needs: ["read"], onStandby: "redirected-by-vault", handle: handleInFlight },
  { method: "GET", path: "sys/host-info", needs: ["read"], onStandby: "redirected-by-vault", handle: handleHost },
];

function handleMetrics({ state, node, query, now }: RouteContext): SimulatedResponse {
  const format = query.get("format") ?? "";
  if (format !== "prometheus") {
    const headers = { "content-type": "text/plain" };
    return { statusCode: 400, headers, body: `metric response format ${JSON.stringify(format)} unknown` };
  }
  const headers = { "content-type": "text/plain; version=0.0.4; charset=utf-8" };
  return { statusCode: 200, headers, body: metricsPage(state, node, now) };
}

/** Has no envelope, and includes this very request. */
function handleInFlight({ state, node, token, now }: RouteContext): SimulatedResponse {
  const crowded = state.system.slowness === "client" && state.leader === node.name;
  const paths = [
    OWN_PATH,
    ...Array.from({ length: crowded ? NOISY_CLIENT_REQUESTS : 0 }, (_, index) => `secret/app/${index}`),
  ];
  const hanging = state.system.backend === "hangs" && state.leader === node.name ? HANGING : [];
  return raw(
    Object.fromEntries(
      [...paths, ...hanging].map((path) => [
        state.settings.newId(),
        {
          start_time: new Date(now - (hanging.includes(path) ? HANGING_MS : 100)).toISOString(),
          client_remote_address: "192.0.2.7:41000",
          request_path: `/v1/${path}`,
          request_method: "GET",
          client_id: path === OWN_PATH ? digestOf(token ?? "") : digestOf("a noisy client"),
        },
      ]),
    ),
  );
}

/** Vault identifies a client without an entity by a digest. */
function digestOf(text: string): string {
  return createHash("sha256").update(text).digest("base64");
}

/** Two processors that are 10% or 97% busy, a disk with room or full, and memory that is plentiful or short. */
function handleHost({ state, node, now }: RouteContext): SimulatedResponse {
  const { cpuBusy, diskFull } = node;
  const seconds = now / 1000;
  const busy = cpuBusy ? 0.97 : 0.1;
  const times = { user: seconds * busy, system: 0, idle: seconds * (1 - busy), nice: 0, iowait: 0, irq: 0, softirq: 0 };
  const usedPercent = diskFull ? 99.6 : 41.5;
  return enveloped({
    timestamp: new Date(now).toISOString(),
    cpu_times: ["cpu0", "cpu1"].map((cpu) => ({ cpu, ...times, steal: 0, guest: 0, guestNice: 0 })),
    disk: [
      {
        path: "/vault/data",
        fstype: "xfs",
        total: 100 * GIB,
        free: Math.round((100 - usedPercent) * GIB),
        used: Math.round(usedPercent * GIB),
        usedPercent,
      },
    ],
    host: { hostname: node.name, os: "linux" },
    memory: memoryOf(state.system.slowness === "memory" ? 16 / 50 : 9),
  });
}

function memoryOf(availableGib: number): Readonly<Record<string, number>> {
  const total = 16 * GIB;
  const available = Math.round(availableGib * GIB);
  const usedPercent = 100 - (available / total) * 100;
  return { total, available, used: total - available, usedPercent, swaptotal: 0, swapfree: 0 };
}
