/* The log files of simulated nodes, in the formats of OpenBao 2.7. sealwatch follows them as it does a real server's. */
import { createHmac, randomUUID } from "node:crypto";
import { appendFileSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { SECRET, type SecretAccess } from "./secret-access.ts";

export type LogFiles = { readonly logFile: string; readonly auditFile: string };

/** Where a server that runs in this directory logs, whether it is simulated or real. */
export function logFilesIn(directory: string): LogFiles {
  return { logFile: join(directory, "server.log"), auditFile: join(directory, "audit-file-a.log") };
}

export function createLogFiles(directory: string): LogFiles {
  const files = logFilesIn(directory);
  mkdirSync(directory, { recursive: true });
  for (const file of Object.values(files)) appendFileSync(file, "");
  return files;
}

const STARTING = "[INFO]  core: Initializing version history cache for core";

const SERVER_LINES = {
  started: [STARTING, "==> OpenBao server started!"],
  sealed: ["[INFO]  core: marked as sealed", "[INFO]  core: vault is sealed"],
  "no-tls-key": [
    STARTING,
    "Error parsing listener configuration.",
    "Error initializing listener of type tcp: error loading TLS cert: open /etc/openbao/tls.key: no such file or directory",
  ],
} as const;

export function logServerEvent({ logFile }: LogFiles, event: keyof typeof SERVER_LINES): void {
  const lines = SERVER_LINES[event].map((line) =>
    line.startsWith("[") ? `${new Date().toISOString()} ${line}` : line,
  );
  appendFileSync(logFile, `${lines.join("\n")}\n`);
}

const CHECKOUT = { display_name: "approle", policies: ["checkout"], metadata: { role_name: "checkout" } };
const DAVE = { display_name: "userpass-dave", policies: ["dave"], metadata: { username: "dave" } };
const MOUNT = { mount_point: "secret/", mount_type: "kv", mount_class: "secret" };

/** Each request becomes two records in the audit log of the active node, which `leader` finds or throws without. */
export function simulateSecretAccess(leader: () => LogFiles): SecretAccess {
  let isDeleted = false;
  const audit = (caller: typeof CHECKOUT | typeof DAVE, call: object, data?: object): void => {
    const token = hash(caller.display_name);
    const auth = { ...caller, client_token: token, accessor: hash(token), policy_results: { allowed: true } };
    const origin = { client_token: token, namespace: { id: "root" }, remote_address: "127.0.0.1" };
    const request = { id: randomUUID(), ...MOUNT, ...origin, path: `secret/data/${SECRET}`, ...call };
    const time = new Date().toISOString();
    const records = [
      { time, type: "request", auth, request },
      { time, type: "response", auth, request, response: { ...MOUNT, data } },
    ];
    appendFileSync(leader().auditFile, records.map((record) => `${JSON.stringify(record)}\n`).join(""));
  };
  const found = { data: { password: hash("password") }, metadata: { destroyed: false, version: 1 } };
  const notFound = { http_content_type: hash("type"), http_raw_body: hash("body"), http_status_code: 404 };
  return {
    read: async () => audit(CHECKOUT, { operation: "read" }, isDeleted ? notFound : found),
    delete: async () => {
      audit(DAVE, { operation: "delete" });
      isDeleted = true;
    },
    undelete: async () => {
      audit(DAVE, { operation: "update", path: `secret/undelete/${SECRET}`, data: { versions: [1] } });
      isDeleted = false;
    },
  };
}

function hash(value: string): string {
  return `hmac-sha256:${createHmac("sha256", "demo").update(value).digest("hex")}`;
}
