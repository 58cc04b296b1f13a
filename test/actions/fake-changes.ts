import { Readable } from "node:stream";
import { quorum } from "../../src/vocabulary/raft.ts";
import type { VaultRequest } from "../../src/vault/call.ts";
import type { FakeNode, FakeClusterFixture } from "./fake-cluster.ts";

type Effect = (
  change: { readonly request: VaultRequest; readonly name: string; readonly held: FakeNode },
  fixture: FakeClusterFixture,
) => void;

const QUOTAS = "sys/quotas/rate-limit";

/**
 * The effects of changes on a fake cluster, by path; `name` is the rest of a path that ends in a slash here. Others do
 * nothing.
 */
const EFFECTS: Readonly<Record<string, Effect>> = {
  "sys/storage/raft/remove-peer": ({ request }, { nodes }) => {
    const target = nodes.find(({ raftNodeId }) => raftNodeId === (request.body as { server_id: string }).server_id);
    if (target !== undefined) target.member = false;
  },
  "sys/step-down": ({ held }, fixture) => {
    held.state = "standby";
    elect(fixture, held);
  },
  "sys/seal": ({ held }, fixture) => {
    const led = isActive(held);
    held.state = "sealed";
    if (led) elect(fixture, held);
  },
  "sys/rotate": (_, { fake }) => {
    const before = fake.answers.get("sys/key-status") as { readonly data: { readonly term: number } } | undefined;
    const term = (before?.data.term ?? 3) + 1;
    fake.answers.set("sys/key-status", { data: { term, install_time: fake.takeOverTime } });
  },
  "auth/token/revoke-accessor": (_, { fake }) => fake.answers.set("auth/token/lookup-accessor", undefined),
  "sys/leases/revoke-prefix/": ({ name }, { fake }) => fake.streams.set(`sys/leases/lookup/${name}/`, undefined),
  [`${QUOTAS}/`]: ({ request, name }, { fake: { answers } }) => {
    const { data } = (answers.get(QUOTAS) ?? { data: { keys: ["everybody"] } }) as { data: { keys: string[] } };
    if (request.method === "DELETE")
      return answers.set(QUOTAS, { data: { keys: data.keys.filter((key) => key !== name) } });
    answers.set(QUOTAS, { data: { keys: [...new Set([...data.keys, name])] } });
    const quota = request.body as { readonly interval: string };
    return answers.set(request.path, { data: { ...quota, interval: Number.parseFloat(quota.interval) } });
  },
  "sys/audit/": ({ name }, { fake }) =>
    fake.answers.set("sys/audit", {
      data: name === "file" ? { "socket/": { type: "socket" } } : { "file/": { type: "file" } },
    }),
};

/** Records a change and, unless the cluster lies, carries it out. Returns the response body. */
export function applyChange(request: VaultRequest, held: FakeNode, fixture: FakeClusterFixture): unknown {
  const { path, body } = request;
  // Its tokens are periodic, so this changes nothing.
  if (path === "auth/token/renew-accessor") return { auth: { lease_duration: 86_400 } };
  fixture.fake.changes.push({ node: held.name, path, body });
  const known = Object.keys(EFFECTS).find((each) => (each.endsWith("/") ? path.startsWith(each) : path === each));
  if (known !== undefined && !fixture.fake.lies)
    EFFECTS[known]?.({ request, name: path.slice(known.length), held }, fixture);
  return path === "sys/storage/raft/snapshot" ? Readable.from([Buffer.from("a snapshot")]) : undefined;
}

export function isActive({ state }: Pick<FakeNode, "state">): boolean {
  return state === "active" || state === "denied";
}

/** Another standby takes over, while a majority of the voters is unsealed; else nobody leads. */
function elect({ nodes, fake }: FakeClusterFixture, { name }: FakeNode): void {
  const well = nodes.filter(({ member, voter, state }) => member && voter && state === "standby");
  const voters = nodes.filter(({ member, voter }) => member && voter).length;
  if (well.length < quorum(voters)) return;
  const next = well.find((node) => node.name !== name) ?? well[0];
  if (next === undefined) return;
  next.state = "active";
  next.activeTime = fake.takeOverTime;
}
