import { spawnSync } from "node:child_process";
import { afterEach, beforeEach, describe, expect, it } from "@jest/globals";
import { RaftPath } from "../../src/config/sections/site.ts";
import { NODE_COMMANDS, nodeCommand, type NodeCommand } from "../../src/vocabulary/node-command.ts";
import { siteOf, type Site } from "../../src/vocabulary/site.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../support/temporary-directory.ts";

const nodes = [
  { name: "a", address: "https://a:8200/proxy", pod: "vault-0" },
  { name: "b", address: "https://[::1]:8200" },
];
const kubernetes = { namespace: "ns", statefulSet: "vault", dataVolume: "raft" };

describe("a node's commands", () => {
  it("use each node's own address, and never a load balancer's", () => {
    const unseal = (kind: string): string[] =>
      nodeCommand("unseal", ["a", "b", "c"], {
        product: "openbao",
        site: siteOf({}, { nodes, entry: { name: "a", kind } }),
      })
        .split("\n")
        .map((line) => line.replace("bao operator unseal -address=", ""));

    expect(unseal("node")).toEqual(["https://a:8200/proxy", "'https://[::1]:8200'", "NODE_ADDRESS"]);
    expect([unseal("balancer")[0], unseal("unknown")[0]]).toEqual(["NODE_ADDRESS", "NODE_ADDRESS"]);
  });

  it.each([
    ["migrate", "kubectl exec -it -n ns vault-0 -- vault operator unseal -migrate"],
    ["log", "kubectl logs -n ns vault-0 --tail=200"],
    ["rejoin", "kubectl delete pvc raft-vault-0 -n ns --wait=false\nkubectl delete pod vault-0 -n ns"],
    ["scale", "kubectl scale statefulset -n ns vault --replicas=NUMBER"],
  ] as const)("%s on Kubernetes", (name, command) => {
    expect(nodeCommand(name, ["a"], { product: "vault", site: siteOf({}, { nodes, kubernetes }) })).toBe(command);
  });

  it.each([undefined, kubernetes])("leave out a name that means something to a shell", (set) => {
    const site = siteOf({ raftPath: "/data/{node}", commands: { log: ["logs {node}"] } }, { nodes, kubernetes: set });
    const commands = NODE_COMMANDS.map((name) => nodeCommand(name, ["$(odd)"], { product: "vault", site }));

    expect(commands).toContain("logs NODE");
    expect(commands.join("\n")).not.toContain("odd");
  });

  it("take only an absolute raft path", () => {
    expect(RaftPath.parse(" /data/{node}/ ")).toBe("/data/{node}");
    expect(["data", "/", "/data/{host}"].filter((path) => RaftPath.safeParse(path).success)).toEqual([]);
  });
});

describe("the commands for raft's data, in a shell", () => {
  const DATA = "'raft of a'";
  let directory: TemporaryDirectory;
  const sh = (script: string): string =>
    spawnSync("sh", ["-c", script], { cwd: directory.path, encoding: "utf8" }).stdout.trim();
  const commands = {
    stop: ["true # drain", "rm running"],
    install: ["echo {version} > version"],
    start: ["false || touch running", "true; touch running"],
  };
  const command = (name: NodeCommand, argument = "", site: Site = {}): string =>
    nodeCommand(
      name,
      ["a"],
      { product: "vault", site: { commands, raftPath: `${directory.path}/raft of {node}`, ...site } },
      argument,
    );

  beforeEach(async () => {
    directory = await temporaryDirectory();
    sh(`touch running; mkdir -p ${DATA}/raft; cd ${DATA}; echo first > vault.db; echo log > raft/raft.db`);
  });
  afterEach(async () => await directory[Symbol.asyncDispose]());

  it("rejoin keeps the old data and the directory, and works again when stopped and empty", () => {
    const inode = sh(`ls -di ${DATA}`);
    sh(`${command("rejoin", "1.2.3")}; rm running; ${command("rejoin")}`);

    expect(sh(`cat running && cat version ${DATA}/old-*/vault.db ${DATA}/old-*/raft/*`)).toBe("1.2.3\nfirst\nlog");
    expect(sh(`ls ${DATA}`)).toMatch(/^old-\w+\nold-\w+$/u);
    expect(sh(`ls -di ${DATA}`)).toBe(inode);
  });

  it.each([
    ["RAFT_PATH was not replaced", "true", { raftPath: undefined }],
    ["the path is the directory above", "true", { raftPath: "." }],
    ["the data cannot be moved", "mktemp() { false; }", {}],
    ["a server still has the data open", `exec 9< ${DATA}/vault.db; flock 9`, {}],
  ])("rejoin starts nothing if %s", (_name, prepare, site) => {
    sh(`${prepare}; ${command("rejoin", "1.2.3", site).replace("-w 30", "-n")}`);

    expect(sh(`ls; cat ${DATA}/vault.db`)).toBe("raft of a\nfirst");
  });

  it("archives are private and all kept, and the last one is restored", () => {
    for (const next of ["second", "third"]) sh(`${command("archive")}; echo ${next} > ${DATA}/vault.db`);
    sh(command("unarchive"));

    expect(sh(`tar -xzOf *.~1~ ./vault.db; cat ${DATA}/vault.db ${DATA}/old-*/vault.db`)).toBe("first\nsecond\nthird");
    expect(sh("stat -c %a *.tar.gz")).toBe("600");
  });

  it("keeps an earlier archive also if the raft path is a placeholder", () => {
    const archive = command("archive", "", { raftPath: undefined })
      .replace("RAFT_PATH", DATA)
      .replaceAll("/OTHER_DISK/", "");
    sh(`${archive}; echo second > ${DATA}/vault.db; ${archive}`);

    expect(sh("tar -xzOf *.tar.gz ./vault.db")).toBe("first");
  });

  it("a backup command after newFile runs once, and then fails and says why", () => {
    const backUp = (text: string) => `${command("newFile", "it's a.snap")} && echo ${text} > "it's a.snap"`;

    expect(sh(`${backUp("first")}; ${backUp("second")} || cat *.snap`)).toMatch(/exists.*\nfirst$/u);
  });

  it.each([
    ["a:39638,10.0.0.2:41220,[::1]:44088", ["a 39638", "10.0.0.2 41220", "::1 44088"]],
    ["-e:1,$(id):2,a:8201,a:8201", ["a 8201"]],
    ["", ["OTHER_NODE 8201"]],
  ])("connect gives nc one host and one port at a time, for %j", (addresses, targets) => {
    const printed = sh(`nc() { shift 3; test $# = 2 && echo "$@"; }\n${command("connect", addresses)}`);

    expect(printed.split("\n")).toEqual(targets);
  });

  it("unarchive leaves the data without an archive", () => {
    expect(sh(`${command("unarchive")} || cat ${DATA}/vault.db`)).toBe("first");
  });

  it("peers.json has its values unchanged, and other users can read it", () => {
    const peers = [{ id: "it's  $(echo a) \\ %s {node}", address: "a:8201" }];
    sh(`umask 077; ${command("peers", JSON.stringify(peers, undefined, 2))}`);

    expect(JSON.parse(sh(`cat ${DATA}/raft/peers.json`))).toEqual(peers);
    expect(sh(`stat -c %a ${DATA}/raft/peers.json`)).toBe("644");
  });
});
