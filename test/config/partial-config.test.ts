import { describe, expect, it } from "@jest/globals";
import { parse, stringify } from "yaml";
import { loadConfig } from "../../src/config/load.ts";
import { textLike } from "../support/text-matchers.ts";
import { env, fakeDisk } from "./fake-disk.ts";

const NODES = [{ name: "vault-0", address: "http://127.0.0.1:1" }];
const BASE = {
  clusters: [
    { name: "prod", nodes: NODES, backups: [{ name: "nas", directory: "/backups/prod", interval: "6h" }] },
    { name: "stage", nodes: NODES },
  ],
  slack: {
    appToken: { env: "SLACK_APP_TOKEN" },
    botToken: { env: "SLACK_BOT_TOKEN" },
    channel: "C012AB3CD",
    channels: { stage: "C0STAGE" },
  },
  exec: [{ name: "restart", description: "Restarts", argv: ["/usr/bin/ssh"], clusters: ["stage"] }],
  access: {
    people: [{ name: "alice", role: "approver", slack: "U1", cli: "alice" }],
    groups: [{ name: "dba", role: "approver", slackUserGroup: "S0DBA" }],
  },
};

type Base = typeof BASE & Record<string, unknown>;

/** Loads the base with something changed in it. */
async function load(change: (base: Base) => void, disk = {}, given: Readonly<Record<string, string>> = env) {
  const base = parse(stringify(BASE, { aliasDuplicateObjects: false })) as Base;
  change(base);
  const text = stringify(base, { aliasDuplicateObjects: false });
  const loading = await loadConfig({ file: "c.yaml", env: given, readers: fakeDisk({ ...disk, "c.yaml": text }) });
  if (loading.ok) throw new Error("nothing is wrong");
  return loading;
}

const at = <T>(list: readonly T[], index: number): T & Record<string, unknown> => list[index] as never;

describe("what is left of a configuration that is wrong in a part", () => {
  it.each<{ name: string; change: (base: Base) => void; parts: readonly string[]; clusters?: readonly string[] }>([
    {
      name: "a cluster with an unknown key",
      change: ({ clusters }) => void (at(clusters, 0)["nodez"] = []),
      parts: ["cluster prod"],
      clusters: ["stage"],
    },
    {
      name: "the name of a cluster that slack.channels and exec name",
      change: ({ clusters }) => void (at(clusters, 1).name = ""),
      parts: ["cluster "],
      clusters: ["prod"],
    },
    {
      name: "a cluster that slack.channels and exec name",
      change: ({ clusters }) => void (at(clusters, 1).nodes = []),
      parts: ["cluster stage"],
      clusters: ["prod"],
    },
    {
      name: "the channel of a cluster that there is not",
      change: ({ slack }) => void ((slack.channels as Record<string, string>)["stge"] = "C0STAGE"),
      parts: ["slack.channels.stge"],
    },
    {
      name: "one backup",
      change: ({ clusters }) => void (at(at(clusters, 0).backups ?? [], 0)["dirctory"] = "/x"),
      parts: ["backup nas of cluster prod"],
    },
    {
      name: "one KMS key",
      change: ({ clusters }) =>
        void Object.assign(at(clusters, 0), { kmsKeys: [{ name: "unseal", aws: { keyId: "alias/vault" } }] }),
      parts: ["the entry unseal in kmsKeys of cluster prod"],
    },
    {
      name: "a prefix of secrets that is listed in two spellings",
      change: ({ clusters }) => {
        const secrets = ["kv/a", "/kv/data/a/*"].map((prefix) => ({ prefix, maxAge: "90d" }));
        Object.assign(at(clusters, 0), { clients: { secrets } });
      },
      parts: ["the section clients.secrets of cluster prod"],
    },
    { name: "slack, whose groups access names", change: ({ slack }) => void (slack.channel = "#x"), parts: ["slack"] },
    {
      name: "Alertmanager's API, without which the webhook still works",
      change: (base) => void (base["alertmanager"] = { token: { env: "SLACK_BOT_TOKEN" }, api: { urls: [] } }),
      parts: ["alertmanager.api"],
    },
    { name: "a program", change: ({ exec }) => void (at(exec, 0).clusters = ["stgae"]), parts: ["program restart"] },
    {
      name: "a role",
      change: ({ access }) => void (at(access.people, 0).role = "aprover"),
      parts: ["entry 1 of access.people"],
    },
    {
      name: "an address with a secret in it",
      change: (base) => void (base["externalUrl"] = `https://x.example/hvs.${"Canary0".repeat(5)}`),
      parts: ["a secret in the configuration file"],
    },
    { name: "a misspelt section", change: (base) => void (base["prometeus"] = { url: "x" }), parts: ["prometeus"] },
    {
      name: "a collector",
      change: (base) => void (base["exporter"] = { collectors: ["node", "rafft"] }),
      parts: ["collector rafft"],
    },
    {
      name: "several parts at once, one behind the other",
      change: ({ clusters, exec }) => {
        at(clusters, 0)["nodez"] = [];
        exec.unshift({ name: "restart", description: "d", argv: [], clusters: [] });
        clusters.push({ name: "stage", nodes: NODES });
      },
      parts: ["cluster prod", "cluster stage (item 3)", "program restart (item 1)"],
      clusters: ["stage"],
    },
  ])("is everything else: $name", async ({ change, parts, clusters = ["prod", "stage"] }) => {
    const { rest, findings } = await load(change);
    expect(rest?.leftOut.map(({ part }) => part).toSorted()).toEqual(parts);
    expect(rest?.config.clusters.map(({ name }) => name)).toEqual(clusters);
    for (const part of rest?.leftOut ?? []) expect(part.findings.length).toBeGreaterThan(0);
    // The findings of the strict load and of the omitted parts have the same positions.
    expect(rest?.leftOut.flatMap((part) => part.findings)).toEqual(expect.arrayContaining([findings[0]]));
  });

  it.each<{ name: string; change: (base: Base) => void }>([
    { name: "the address to listen at", change: (base) => void (base["listen"] = 1) },
    { name: "a misspelt store, which would be an empty one", change: (base) => void (base["stor"] = { path: "x" }) },
    { name: "a store of two kinds", change: (base) => void (base["store"] = { path: "", postgres: {} }) },
    { name: "a misspelt web configuration", change: (base) => void (base["exporter"] = { webConfigfile: "x" }) },
    { name: "a key that is like none", change: (base) => void (base["tls"] = { cert: "x" }) },
    { name: "every cluster", change: ({ clusters }) => clusters.forEach((each) => void (each.nodes = [])) },
  ])("is nothing when this is wrong: $name", async ({ change }) => {
    expect((await load(change)).rest).toBeUndefined();
  });

  it("has every cluster whose files are not there yet, with a warning", async () => {
    const { rest } = await load(({ clusters }) => void (at(clusters, 0)["tls"] = { caFile: "/not/yet.pem" }));
    expect(rest).toMatchObject({
      leftOut: [],
      warnings: [{ message: textLike("the file /not/yet.pem ... (ENOENT) ...") }],
    });
    expect(rest?.config.clusters).toHaveLength(2);
  });

  it("does not take the only cluster that is left for the one of the environment", async () => {
    const given = { ...env, VAULT_TOKEN: "hers", VAULT_ADDR: "http://127.0.0.1:1" };
    const { rest } = await load(({ clusters }) => void (at(clusters, 0)["nodez"] = []), {}, given);
    expect(rest?.config.clusters[0]?.token).toBeUndefined();
  });
});
