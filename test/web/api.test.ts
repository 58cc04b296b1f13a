import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { describe, expect, it } from "@jest/globals";
import express from "express";
import { openServerApi } from "../../src/cli/remote/server-api.ts";
import { Secret } from "../../src/lib/secret.ts";
import { readRequest, type AvailableRunbooks } from "../../src/runbook/request/read-request.ts";
import { createApiRouter, type ApiOptions } from "../../src/web/api.ts";
import { fakeCluster } from "./cluster-fixture.ts";
import { lostPeer } from "./runs.ts";

/** An API without runs, for a viewer unless `person` says otherwise. Its list holds only the requested limit. */
async function startApi(person = {}) {
  const options = {
    signIn: {
      verify: async () => ({}),
      actorOf: async () => ({ id: "dave", name: "dave", role: "viewer", groups: [], ...person }),
    },
    runs: { summaries: async ({ limit }: { readonly limit: number }) => [limit], get: async () => undefined },
    catalog: () => new Map([[lostPeer.id, { runbook: lostPeer }]]),
    clusters: () => [fakeCluster("prod", ["vault-0"]), fakeCluster("staging", ["stage-0"])],
    poll: async ({ name }) => ({ next: name === "prod" ? { step: "start" } : undefined }),
    exportRun: async () => undefined,
    reporter: {},
  } as unknown as ApiOptions;
  const server = express().use("/api", createApiRouter(options)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const api = openServerApi(address, {}, async () => new Secret("an-id-token"));
  return { ...api, [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose]() };
}

describe("the API, as a terminal calls it", () => {
  it.each([
    { query: "", limit: 20 },
    { query: "?limit=many", limit: 20 },
    { query: "?limit=10000", limit: 10_000 },
    { query: "?limit=10001", limit: 10_000 },
    { query: "?limit=99999999999999999999", limit: 10_000 },
  ])("lists $limit runs at most for runs$query", async ({ query, limit }) => {
    await using api = await startApi();

    expect(await api.get(`runs${query}`)).toEqual([limit]);
  });

  it("returns enough to read a loosely typed command, and no address", async () => {
    await using api = await startApi();
    const offer = await api.get<AvailableRunbooks>("runbooks");

    expect(offer && readRequest(["stage-0", "peer", "lost"], offer)).toMatchObject({
      runbook: { id: "lost-peer" },
      inputs: { cluster: "staging", node: "stage-0" },
    });
    expect(JSON.stringify(offer)).not.toContain("address");
  });

  it("gives a cluster's next action only to a person with a role", async () => {
    await using api = await startApi();
    await using withoutRole = await startApi({ role: undefined });

    expect(await api.get("clusters/prod/next")).toEqual({ step: "start" });
    expect(await api.get("clusters/staging/next")).toBeUndefined();
    await expect(api.get("clusters/other/next")).rejects.toThrow("no such cluster");
    await expect(withoutRole.get("clusters/prod/next")).rejects.toMatchObject({ reason: "denied" });
  });

  it("gives quotes of the logs only to a person with a role", async () => {
    await using api = await startApi();
    await using withoutRole = await startApi({ role: undefined });

    expect(await api.get("clusters/prod/quotes")).toEqual([]);
    await expect(withoutRole.get("clusters/prod/quotes")).rejects.toMatchObject({ reason: "denied" });
  });

  it("distinguishes an unknown run from an unknown path", async () => {
    await using api = await startApi();

    expect([await api.get("runs/R7"), await api.get("runs/R7/export")]).toEqual([undefined, undefined]);
    await expect(api.get("walks")).rejects.toThrow("no such address");
  });
});
