import { describe, expect, it } from "@jest/globals";
import { checks } from "../../../src/actions/registry.ts";
import { listApiAddresses } from "../../../src/actions/shared/api-addresses.ts";
import { exampleOf } from "../../support/contracts/action-examples.ts";
import { contextOf } from "../../support/contracts/action.contract.ts";
import { createFakeCluster } from "../fake-cluster.ts";

const behindBalancer = (hidesNodes: boolean, size: number) => ({
  oneAddress: { entry: () => ({ name: "lb", kind: "balancer", hidesNodes }), survey: () => ({ size }) },
});

describe.each([
  "certificates",
  "clocks",
  "cluster-nodes",
  "disks",
  "key-ceremonies",
  "open-nodes",
  "seal-migration",
  "versions",
])("vault.%s", (name) => {
  it.each([
    { layout: "listed nodes", cluster: {}, isBlind: false },
    { layout: "nodes found behind a balancer", cluster: behindBalancer(false, 3), isBlind: false },
    { layout: "nodes hidden by a balancer", cluster: behindBalancer(true, 3), isBlind: true },
    { layout: "a member that was never found", cluster: behindBalancer(false, 4), isBlind: true },
    { layout: "fewer nodes than expected", cluster: { expectedNodes: 5 }, isBlind: true },
  ])("with $layout has a blind spot: $isBlind", async ({ cluster, isBlind }) => {
    const check = checks.get(`vault.${name}`);
    const context = contextOf(createFakeCluster(["active", "standby", "standby"]));
    const node = (wanted: string) => context.cluster.node(wanted === "lb" ? "vault-0" : wanted);
    const result = await check.read(
      { ...context, cluster: { ...context.cluster, ...cluster, node } },
      exampleOf(check),
    );

    expect(result.blind_spot !== "").toBe(isBlind);
    expect(check.sentence(result, exampleOf(check))).toContain(result.blind_spot);
  });
});

it("lists the ports and hosts of the nodes and their balancer for a firewall", () => {
  const nodes = ["https://[2001:db8::1]:8300", "https://b.example:8300/"].map((address) => ({
    name: address,
    address,
  }));
  const cluster = { ...behindBalancer(false, 2), nodes, node: (name) => ({ name, address: "https://lb.example" }) };

  expect(listApiAddresses(cluster)).toMatchObject({
    hosts: ["2001:db8::1", "b.example", "lb.example"],
    ports: ["8300", "443"],
  });
});
