/* A page's commands are those of its tasks, which the drills run, or they are written under `byHand` and run here. */
import { expect, it, jest } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { OutlineLine } from "../../../src/runbook/assembly/outline.ts";
import { newFileCommand } from "../../../src/vocabulary/node-command.ts";
import { describeOnBoth } from "../../support/real.ts";
import { RUNBOOKS } from "../../support/results/subjects.ts";
import { readShipped } from "../../support/shipped-runbook.ts";
import { write } from "../outages/operator.ts";
import { startDrill } from "./drills/drill-fixture.ts";
import { openShell } from "./drills/operator-shell.ts";
import { commandsIn, fillIn } from "./drills/printed-commands.ts";

jest.setTimeout(300_000);

const templatesOf = (lines: readonly OutlineLine[]): readonly string[] =>
  lines.flatMap((line) => [...line.commands.map(({ run }) => run), ...templatesOf(line.lines)]);

const books = RUNBOOKS.map((id) => readShipped(id));
const ofTasks = new Set(books.flatMap(({ runbook }) => runbook.steps.flatMap((step) => taskCommands(step))));

function taskCommands(step): readonly string[] {
  return step.steps?.flatMap(taskCommands) ?? commandsIn(step.commands, true);
}

const OWN = [...new Set(books.flatMap(({ outline }) => templatesOf(outline.lines)))].filter(
  (template) => /^(?:\$\{program\} |sealwatch |\$\{newFileCommand)/u.test(template) && !ofTasks.has(template),
);

describeOnBoth(["vault", "openbao", "openssl"], "the commands on the runbooks' pages", (product) => {
  it("each has its effect as it is printed", async () => {
    await using fixture = await startDrill({ product, nodes: 3 });
    const { cluster } = fixture;
    const [shell, leader] = [await openShell(fixture), await cluster.activeNode()];
    const program = product === "vault" ? "vault" : "bao";
    const tokenOf = async (role = "") => (await write(cluster, `auth/token/create${role}`, { ttl: "1h" })).auth;
    const statusOf = async (path: string, token?: string) =>
      (await cluster.call(leader, "GET", path, undefined, token)).statusCode;
    await write(cluster, "auth/token/roles/app", {});
    await write(cluster, "sys/mounts/shop", { type: "kv" });
    const [admin, stolen, leased] = [await tokenOf(), await tokenOf(), await tokenOf("/app")];
    const values = {
      ACCESSOR: stolen.accessor,
      PREFIX: "auth/token/create/app",
      MOUNT: "shop/",
      RATE: "100",
    };
    const ran = new Set<string>();
    const run = async (template: string, address = leader.address) => {
      ran.add(template);
      const named = template
        .replace(/\$\{newFileCommand\("(.*?)"\)\}/u, (_call, file) => newFileCommand(file))
        .replace("${program}", program)
        .replace("${inputs.cluster}", "prod")
        .replace("${inputs.snapshot}", "FILE.snap");
      return await shell(`export VAULT_ADDR=${address}; ${fillIn(named, { ...values, NODE_ADDRESS: address })}`);
    };
    const printedBy = async (template: string, address?: string) => {
      const { code, printed } = await run(template, address);
      expect({ template, code }).toEqual({ template, code: 0 });
      return printed;
    };
    const saveOnce = async (file: string) => {
      const template = `\${newFileCommand("${file}")} && \${program} operator raft snapshot save ${file}`;
      await printedBy(template);
      const first = await shell(`sha256sum ${file}`);
      await write(cluster, "shop/more", { file });
      expect([(await run(template)).code, await shell(`sha256sum ${file}`)]).toEqual([1, first]);
    };
    await shell(`${program} login -no-print -address=${leader.address}`, admin.client_token);

    expect(await printedBy("${program} operator raft autopilot state")).toMatch(/Failure Tolerance: +\d/u);
    expect(await printedBy("${program} operator raft list-peers")).toContain("leader");
    expect((await run("sealwatch status ${inputs.cluster}")).printed).toContain(leader.name);
    expect((await run("sealwatch doctor")).printed).toContain("token");

    await printedBy("${program} operator raft snapshot save FILE.snap");
    expect(await printedBy("sealwatch snapshot inspect FILE.snap")).toContain("intact");
    await printedBy("sealwatch snapshot inspect ${inputs.snapshot}");
    await saveOnce("NAME-manual.snap");
    expect(await printedBy("sealwatch snapshot inspect NAME-manual.snap")).toContain("intact");

    await printedBy("${program} write sys/quotas/rate-limit/high-latency path=MOUNT rate=RATE");
    expect(await statusOf("sys/quotas/rate-limit/high-latency")).toBe(200);
    await printedBy("${program} delete sys/quotas/rate-limit/high-latency");
    expect(await statusOf("sys/quotas/rate-limit/high-latency")).toBe(404);

    await printedBy("${program} token revoke -accessor ACCESSOR");
    await printedBy("${program} lease revoke -sync -prefix PREFIX");
    for (const { client_token } of [stolen, leased])
      expect(await statusOf("auth/token/lookup-self", client_token)).toBe(403);

    await printedBy("${program} operator rotate");
    expect(await printedBy("${program} operator key-status")).toMatch(/Key Term +2/u);

    await printedBy("${program} operator step-down");
    const next = await waitFor(
      "another active node",
      async () => [await cluster.activeNode()].find(({ name }) => name !== leader.name),
      { timeoutMs: 60_000 },
    );
    await printedBy("${program} operator seal -address=NODE_ADDRESS", next.address);
    expect((await cluster.call(next, "GET", "sys/seal-status")).body).toMatchObject({ sealed: true });

    const { address } = await waitFor("a leader", async () => await cluster.activeNode(), { timeoutMs: 60_000 });
    values.NODE_ID = next.name;
    await printedBy("${program} operator raft remove-peer NODE_ID", address);
    expect(await printedBy("${program} operator raft list-peers", address)).not.toContain(next.name);

    expect(OWN.filter((template) => !ran.has(template))).toEqual([]);
  });
});
