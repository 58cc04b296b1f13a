import { mkdir, rename, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { expect } from "@jest/globals";
import type { OpenBaoCluster, OpenBaoNode } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { runTestCases } from "./run-test-cases.ts";
import { spedUp } from "./sped-up.ts";
import type { AlertTestCase, Setup } from "./test-case.ts";

const EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';
const SECRETS = Array.from({ length: 80 }, (_, index) => `shop/item-${index}`);

const logOf = ({ directory }: OpenBaoNode): string => join(directory, "audit-file-a.log");
const tokens = new Map<string, string>();

async function send(cluster: OpenBaoCluster, caller: string, call: string, body?: object) {
  const [method = "", path = ""] = call.split(" ");
  return await cluster.call(await cluster.activeNode(), method, path, body, tokens.get(caller));
}

const SETUP: Setup = {
  config: () => ({ auditLog: { sensitivePaths: ["shop/payroll"], unusualReads: { minimum: 20, learnFor: "10s" } } }),
  entry: ({ cluster }) => ({
    nodes: cluster.nodes.map((node) => ({ name: node.name, address: node.address, auditLog: { file: logOf(node) } })),
  }),
  prepare: async (cluster) => {
    await send(cluster, "root", "POST sys/mounts/shop", { type: "kv" });
    await send(cluster, "root", "PUT sys/policies/acl/everything", { policy: EVERYTHING });
    for (const path of SECRETS) await send(cluster, "root", `PUT ${path}`, { key: "value" });
    for (const [name, policy] of Object.entries({ deployer: "everything", visitor: "default" })) {
      const { body } = await send(cluster, "root", "POST auth/token/create", {
        display_name: name,
        policies: [policy],
      });
      tokens.set(name, (body as { auth: { client_token: string } }).auth.client_token);
    }
    await send(cluster, "deployer", `GET ${SECRETS[0]}`);
    return new AsyncDisposableStack();
  },
};

type Provocation = Pick<AlertTestCase, "alert" | "how"> & {
  readonly caller: string;
  readonly calls: readonly string[];
  readonly body?: object;
  /** Default: the first call's. */
  readonly path?: string;
};

/** Also runs the command that the alert prints, which must name caller and path. The alert itself must not. */
function eventCase({
  alert,
  how,
  caller,
  calls,
  body,
  path = calls[0]?.split(" ")[1] ?? "",
}: Provocation): AlertTestCase {
  return {
    alert,
    how,
    thresholds: { auditEventMinutes: 0.4 },
    patienceMs: 90_000,
    provoke: async ({ cluster, prometheus, terminal, scrape, tune }) => {
      for (const call of calls) await send(cluster, caller, call, body);
      await prometheus.waitForAlert(alert, "firing", 60_000);
      const fired = (await prometheus.alerts()).find(({ labels }) => labels["alertname"] === alert);
      return async () => {
        const [, command = ""] = /`sealwatch ([^`]+)`/u.exec(fired?.annotations["description"] ?? "") ?? [];
        const namesBoth = async (): Promise<true> => {
          const lines = (await terminal(...command.split(" "))).split("\n");
          expect(lines.filter((line) => line.includes(path))).toContainEqual(expect.stringContaining(caller));
          return true;
        };
        // Only sealwatch's server knows what is unusual. It stores that every five seconds, and the test's alerts fire
        // sooner.
        await waitFor(`${caller} in "${command}"`, namesBoth, { timeoutMs: 15_000, everyMs: 1000 });
        expect(JSON.stringify(fired) + (await scrape())).not.toMatch(/deployer|visitor|payroll/u);
        // Denials count for five real minutes.
        if (alert === "VaultDenialsBurst") await tune(spedUp({ thresholds: { denials: calls.length } }));
      };
    },
  };
}

const EVENTS: readonly Provocation[] = [
  { alert: "VaultSensitivePathUsed", how: "A listed path is read", caller: "deployer", calls: ["GET shop/payroll"] },
  { alert: "VaultRootTokenUsed", how: "The root token reads a secret", caller: "root", calls: ["GET shop/item-1"] },
  {
    alert: "VaultSealCalled",
    how: "A token without the right calls sys/seal",
    caller: "visitor",
    calls: ["PUT sys/seal"],
  },
  {
    alert: "VaultPolicyChanged",
    how: "A policy is written",
    caller: "deployer",
    calls: ["PUT sys/policies/acl/app"],
    body: { policy: EVERYTHING },
    path: "the policy `app`",
  },
  {
    alert: "VaultAuthMethodChanged",
    how: "An auth method is enabled",
    caller: "deployer",
    calls: ["POST sys/auth/cert"],
    body: { type: "cert" },
  },
  {
    alert: "VaultAuditDeviceChanged",
    how: "A third audit device is enabled",
    caller: "deployer",
    calls: ["PUT sys/audit/third"],
    body: { type: "file", options: { file_path: "discard" } },
  },
  {
    alert: "VaultUnusualReads",
    how: "A caller that has read one secret reads 80, with lowered limits",
    caller: "deployer",
    calls: SECRETS.map((path) => `GET ${path}`),
    path: "shop/*",
  },
  {
    alert: "VaultDenialsBurst",
    how: "A caller is denied 101 times; a raised threshold resolves it",
    caller: "visitor",
    calls: Array.from({ length: 101 }, () => "GET shop/item-2"),
  },
];

const UNREADABLE: AlertTestCase = {
  alert: "SealwatchAuditLogIncomplete",
  how: "A directory takes the place of the audit log",
  provoke: async ({ cluster }) => {
    const file = logOf(await cluster.activeNode());
    await rename(file, `${file}.moved`);
    await mkdir(file);
    return async () => {
      await rmdir(file);
      await rename(`${file}.moved`, file);
    };
  },
};

describeOnBoth(["vault", "openbao", "prometheus", "alertmanager"], "alerts of the audit log", (product) => {
  const extraConfig = product === "openbao" ? "unsafe_allow_api_audit_creation = true" : "";
  runTestCases(product, [UNREADABLE, ...EVENTS.map(eventCase)], { ...SETUP, cluster: { nodes: 1, extraConfig } });
});
