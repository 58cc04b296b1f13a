import { describe, expect, it } from "@jest/globals";
import { ServerCommands } from "../../../src/config/sections/site.ts";
import { fillCommand } from "../../../src/vocabulary/site.ts";
import { RUNBOOKS } from "../../support/results/subjects.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { differences, own } from "./folder.ts";

async function shows(cluster: object, written: string[], commands: string[], more = {}): Promise<readonly string[]> {
  const files = own(`steps: [{ id: work, manual: Work., commands: ${JSON.stringify([...written, "end"])} }]`);
  const expected = { outcome: "resolved", commands: [...commands, "end"], ...more };
  return await differences(files, { cluster, people: [{ at: "work", confirm: true }], expect: expected });
}

const ALL = ["${stopCommand(['a', 'b'])}", "${installCommand('a', '1.2.3+ent')}", "${restartCommand('')}"];

describe("the commands for a server", () => {
  it.each([
    [
      { product: "openbao" },
      ["systemctl stop openbao", "install -m 0755 ./bao /usr/bin/", "systemctl restart openbao"],
    ],
    [
      { product: "vault" },
      [
        "systemctl stop vault",
        "install -m 0755 ./vault /usr/bin/",
        "setcap cap_ipc_lock=+ep /usr/bin/vault",
        "systemctl restart vault",
      ],
    ],
    [
      {
        commands: {
          stop: "down {node}",
          start: "up ${HOME}",
          install: ["get {version}", "ssh {node} 'put {version}'"],
        },
      },
      ["down a", "down b", "get 1.2.3+ent", "ssh a 'put 1.2.3+ent'", "down NODE", "up ${HOME}"],
    ],
  ])("follow %j", async (cluster, commands) => {
    expect(await shows(cluster, ALL, commands)).toEqual([]);
  });

  it.each(["a b", "a;b", "$(a)", "`a`", "a'b", 'a"b', "-a", "a\nb", "a\n", "*", "{version}", "../a"])(
    "leave the value %j to the reader",
    (value) => {
      expect(fillCommand(["ssh {node} 'get {version}'"], [value], value)).toBe("ssh NODE 'get VERSION'");
    },
  );

  it.each([
    [{}, "bao operator unseal -address=https://vault-0.prod.example:8200"],
    [{ balancer: true, unconfigured: ["vault-1", "vault-2"] }, "bao operator unseal -address=NODE_ADDRESS"],
    [{ kubernetes: {} }, "kubectl exec -it -n vault vault-0 -- bao operator unseal"],
  ])("know where a node of %j runs without any check", async (cluster, command) => {
    expect(await shows(cluster, ["${unsealCommand('vault-0')}"], [command])).toEqual([]);
  });

  it("are quoted like any value once an expression adds to them", async () => {
    expect(await shows({}, ["${stopCommand('a') + '; b'}"], ["'systemctl stop openbao; b'"])).toEqual([]);
  });

  it.each(["up {host}", "up {version}", "a\nb", " "])("cannot be configured as %j", (start) => {
    expect(ServerCommands.safeParse({ start }).success).toBe(false);
  });

  it("are not written out in any shipped runbook", () => {
    // A runbook may compare the cluster's command with the default.
    const written = /(?<![=!]= \\")systemctl (?:start|stop|restart) |install -m 0755/u;
    expect(RUNBOOKS.filter((id) => written.test(JSON.stringify(readShipped(id).runbook.steps)))).toEqual([]);
  });
});

describe("the key holders", () => {
  it("are named where shares are needed, and nowhere else", async () => {
    const [cluster, unseal] = [{ keyHolders: ["alice", "bob"] }, ["bao operator unseal"]];
    expect(await shows(cluster, unseal, unseal, { says: ["Key holders: alice, bob."] })).toEqual([]);
    expect(await shows(cluster, [], [], { saysNot: ["Key holders"] })).toEqual([]);
    expect(await shows({}, unseal, unseal, { saysNot: ["Key holders"] })).toEqual([]);
  });
});
