import { describe, expect, it } from "@jest/globals";
import { parseRaftStanza, raftPathOf } from "../../../src/cli/init/raft-path.ts";

const NODES = [
  { name: "vault-0", address: "https://a:8200" },
  { name: "vault-1", address: "https://b:8200", raftNodeId: "7f3a" },
  { name: "a", address: "https://c:8200" },
];

describe("the raft path in a server's configuration", () => {
  it.each([
    [
      '# storage "raft" { path = "/old" }\r\nstorage "raft" {\r\n retry_join { a = 1 }\r\n path = "/data/"\r\n node_id = "7f3a" }',
      "/data",
    ],
    ['api_addr = "https://a:8200" storage "raft" { path = "/data" }', "/data"],
    ['storage "raft" { node_id = "vault-0" path = "/srv/vault-0/data" }', "/srv/{node}/data"],
    ['storage "raft" { node_id = "a" path = "/data/raft-a" }', "/data/raft-{node}"],
    ['storage "raft" { node_id = "7f3a" path = "/srv/7f3a" }', undefined],
    ['storage "raft" { node_id = "vault-0" path = "./data" }', undefined],
    ['storage "raft" { node_id = "of-another-cluster" path = "/data" }', undefined],
    ['api_addr = "https://a:8200" storage "file" { path = "/data" }', undefined],
  ])("of %j is %s", (text, path) => {
    const stanza = parseRaftStanza(text, NODES);

    expect(stanza && raftPathOf(stanza, NODES)).toBe(path);
  });
});
