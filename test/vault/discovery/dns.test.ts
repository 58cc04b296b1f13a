import { describe, expect, it } from "@jest/globals";
import {
  createDnsDiscovery,
  systemResolver,
  type DnsQuery,
  type DnsResolver,
} from "../../../src/vault/discovery/dns.ts";
import type { DiscoveredNode } from "../../../src/vault/discovery/node-discovery.ts";
import { createManualFixture } from "./fixture.ts";

const NAME = "vault-internal.vault.svc";
const QUESTION: DnsQuery = { name: NAME, record: "A", port: 8200, scheme: "https", refresh: 30_000 };

type DnsResponses = { readonly [Kind in keyof DnsResolver]?: Awaited<ReturnType<DnsResolver[Kind]>> | string };

/** A resolver that gives one response, or fails with a code; it knows one name. */
function resolverOf(responses: DnsResponses): DnsResolver {
  const respond = async <T>(requested: string, given: T | string | undefined): Promise<T> => {
    if (requested !== NAME || given === undefined) throw new Error(`the fake resolver does not expect ${requested}`);
    if (typeof given === "string") throw Object.assign(new Error(`queryX ${given} ${requested}`), { code: given });
    return await Promise.resolve(given);
  };
  return {
    addresses: async (name) => await respond(name, responses.addresses),
    services: async (name) => await respond(name, responses.services),
  };
}

async function poll(responses: DnsResponses, question: Partial<DnsQuery> = {}) {
  const manual = createManualFixture();
  const discovery = createDnsDiscovery(
    { ...QUESTION, ...question },
    { ...manual.fixture, resolver: resolverOf(responses) },
  );
  await discovery.start();
  discovery.stop();
  return { nodes: discovery.nodes(), stale: discovery.status().stale };
}

describe("a name that the DNS has lost", () => {
  it("is recalled if it was the host of an SRV record, which a restarted pod gets again", async () => {
    const { fixture, time } = createManualFixture();
    const [first, second] = [0, 1].map((index) => ({ name: `vault-${index}.${NAME}`, port: 8200, priority: 0 }));
    const responses = { services: [first, second].flatMap((record) => record ?? []) };
    const discovery = createDnsDiscovery(
      { ...QUESTION, record: "SRV" },
      { ...fixture, resolver: resolverOf(responses) },
    );
    await discovery.start();

    responses.services.pop();
    await time.advance(QUESTION.refresh);
    discovery.stop();

    expect(discovery.nodes().map(({ name }) => name)).toEqual(["vault-0"]);
    expect(discovery.recall?.("vault-1")?.address).toBe(`https://vault-1.${NAME}:8200`);
    expect(discovery.recall?.("vault-2")).toBeUndefined();
  });
});

const v4 = (...addresses: string[]) => addresses.map((address) => ({ address, family: 4 }));
const v6 = (...addresses: string[]) => addresses.map((address) => ({ address, family: 6 }));
const srv = (name: string, port: number, priority = 0) => ({ name, port, priority });

describe("discovery of addresses", () => {
  const node = (host: string, address = `https://${host}:8200`): DiscoveredNode => ({
    name: host,
    address,
    serverName: NAME,
  });

  it.each([
    { name: "calls each address by itself", found: v4("10.0.0.7"), expected: [node("10.0.0.7")] },
    {
      name: "sorts them by their numbers, whatever order they came in, and counts each once",
      found: v4("10.0.0.10", "10.0.0.2", "10.0.0.2"),
      expected: [node("10.0.0.2"), node("10.0.0.10")],
    },
    { name: "writes IPv6 in brackets", found: v6("fd00::7"), expected: [node("fd00::7", "https://[fd00::7]:8200")] },
    {
      name: "makes one node of a server with an address of each family",
      found: [...v6("fd00::7"), ...v4("10.0.0.7")],
      expected: [node("10.0.0.7")],
    },
  ])("$name", async ({ found, expected }) => {
    expect(await poll({ addresses: found })).toEqual({ nodes: expected, stale: false });
  });

  it("expects the configured name in the certificates, and speaks by the configured scheme and port", async () => {
    const { nodes } = await poll(
      { addresses: v4("10.0.0.7") },
      { scheme: "http", port: 8210, serverName: "vault.example" },
    );

    expect(nodes).toEqual([{ name: "10.0.0.7", address: "http://10.0.0.7:8210", serverName: "vault.example" }]);
  });

  it("queries the machine's own resolver when it is given none", async () => {
    const { fixture } = createManualFixture();
    const discovery = createDnsDiscovery({ ...QUESTION, name: "localhost" }, fixture);

    await discovery.start();
    discovery.stop();

    expect(discovery.nodes()[0]?.address).toMatch(/^https:\/\/(?:127\.0\.0\.1|\[::1\]):8200$/u);
    await expect(systemResolver.addresses("no-such-host.invalid")).rejects.toMatchObject({ code: "ENOTFOUND" });
  });
});

describe("discovery of services", () => {
  const host = (pod: string) => `${pod}.vault-internal.vault.svc.cluster.local`;
  const node = (pod: string, port = 8200): DiscoveredNode => ({ name: pod, address: `https://${host(pod)}:${port}` });
  const SRV = { record: "SRV" as const, hasOwnAuthority: true };

  it.each([
    {
      name: "calls a node by the first label of its host, with the port of the record",
      found: [srv(host("vault-1"), 8300), srv(`${host("vault-0")}.`, 8300)],
      expected: [node("vault-0", 8300), node("vault-1", 8300)],
    },
    {
      name: "sorts by the number in the name",
      found: [srv(host("vault-10"), 8200), srv(host("vault-9"), 8200)],
      expected: [node("vault-9"), node("vault-10")],
    },
    {
      name: "takes the configured port where a host has several",
      found: [srv(host("vault-0"), 8201), srv(host("vault-0"), 8200), srv(host("vault-0"), 8202)],
      expected: [node("vault-0")],
    },
    {
      name: "takes the more important, then the lower port where none is the configured one",
      found: [srv(host("vault-0"), 9001, 2), srv(host("vault-0"), 9003, 1), srv(host("vault-0"), 9002, 1)],
      expected: [node("vault-0", 9002)],
    },
    {
      name: "calls hosts by their full names where two have the same first label",
      found: [srv("vault.b.example", 8200), srv("vault.a.example", 8200)],
      expected: [
        { name: "vault.a.example", address: "https://vault.a.example:8200" },
        { name: "vault.b.example", address: "https://vault.b.example:8200" },
      ],
    },
  ])("$name", async ({ found, expected }) => {
    expect(await poll({ services: found }, SRV)).toEqual({ nodes: expected, stale: false });
  });

  it("expects the configured name in the certificates, else each host's own", async () => {
    const found = { services: [srv(host("vault-0"), 8200)] };

    expect((await poll(found, { ...SRV, serverName: "vault.example" })).nodes).toEqual([
      { ...node("vault-0"), serverName: "vault.example" },
    ]);
    expect((await poll(found, SRV)).nodes).toEqual([node("vault-0")]);
  });
});

describe("services whose hosts prove themselves by a public certificate", () => {
  const name = "_https._tcp.Vault.example";
  const resolver = (host: string): DnsResolver => ({
    addresses: async () => await Promise.reject(new Error("not asked")),
    services: async () => await Promise.resolve([srv("vault-0.vault.example", 8200), srv(host, 8200)]),
  });
  const find = async (host: string, question: Partial<DnsQuery> = {}) => {
    const { fixture } = createManualFixture();
    const requested: DnsQuery = { ...QUESTION, name, record: "SRV", ...question };
    const discovery = createDnsDiscovery(requested, { ...fixture, resolver: resolver(host) });
    await discovery.start();
    discovery.stop();
    return discovery.nodes().length;
  };

  it.each(["vault-1.vault.example", "VAULT-1.b.vault.EXAMPLE.", "vault.example"])("are nodes as %s", async (host) => {
    expect(await find(host)).toBe(2);
  });

  it.each(["vault.attacker.example", "evilvault.example", "example"])(
    "are none at all with %s among them",
    async (host) => {
      expect(await find(host)).toBe(0);
      expect(await find(host, { serverName: "vault.example" })).toBe(2);
      expect(await find(host, { hasOwnAuthority: true })).toBe(2);
      expect(await find(host, { scheme: "http" })).toBe(2);
    },
  );
});

describe("a failing DNS server", () => {
  it.each([
    {
      name: "no such name",
      response: "ENOTFOUND",
      expected: "ENOTFOUND; check the name and that the service has pods",
    },
    { name: "no addresses", response: [], expected: "ENODATA; check the name and that the service has pods" },
    { name: "a server that fails", response: "ESERVFAIL", expected: "ESERVFAIL; check the name server" },
    { name: "no server", response: "EAI_AGAIN", expected: "EAI_AGAIN; check the name server" },
  ])("leaves the last nodes in use when there is $name", async ({ response, expected }) => {
    const said: object[] = [];
    const { fixture, time } = createManualFixture();
    const responses: { addresses: DnsResponses["addresses"] } = { addresses: v4("10.0.0.7") };
    const resolver: DnsResolver = {
      addresses: async (name) => await resolverOf(responses as DnsResponses).addresses(name),
      services: async () => await Promise.reject(new Error("not asked")),
    };
    const logger = { ...fixture.logger, warn: (_message: string, facts = {}) => void said.push(facts) };
    const discovery = createDnsDiscovery(QUESTION, { ...fixture, logger, resolver });
    await discovery.start();
    const before = discovery.nodes();

    responses.addresses = response;
    await time.advance(30_000);

    expect(discovery.nodes()).toBe(before);
    expect(discovery.status().stale).toBe(true);
    expect(said).toEqual([{ why: `cannot look up addresses of ${NAME} in the DNS: ${expected}` }]);
    discovery.stop();
  });
});
