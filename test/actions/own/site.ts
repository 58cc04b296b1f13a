import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { createServer, type IncomingHttpHeaders } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { stringify } from "yaml";
import { openCore } from "../../../src/app/core.ts";
import type { Actor } from "../../../src/people/access/person.ts";
import type { FinishedRun, OpenRun } from "../../../src/runs/engine/run.ts";
import { loadSettings } from "../../app/load-settings.ts";
import { recordingLogger } from "../../app/recording-logger.ts";

type Received = { readonly line: string; readonly headers: IncomingHttpHeaders; readonly body: string };

/** A service on loopback. Unless a test sets `answer.body`, it repeats each request in its response. */
export async function startWebhook() {
  const received: Received[] = [];
  const answer: { status: number; body: string | undefined } = { status: 200, body: undefined };
  const server = createServer((request, response) => {
    void text(request).then((body) => {
      const incoming = { line: `${request.method} ${request.url}`, headers: request.headers, body };
      received.push(incoming);
      return response.writeHead(answer.status, { location: "/elsewhere" }).end(answer.body ?? JSON.stringify(incoming));
    });
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { url, received, answer, [Symbol.asyncDispose]: async () => await server[Symbol.asyncDispose]() };
}

/** Writes a configuration, and a runbook for each list of steps. Gives the configuration's file. */
export async function writeSite(directory: string, config: object, runbooks: Readonly<Record<string, object[]>>) {
  await mkdir(join(directory, "runbooks"), { recursive: true });
  for (const [id, steps] of Object.entries(runbooks)) {
    const texts = { title: id, meaning: "m", impact: "i", verify: "v", escalate: "e", rollback: "r" };
    const inputs = { cluster: { type: "cluster" }, name: { type: "string", default: "orders" } };
    await writeFile(join(directory, "runbooks", `${id}.yaml`), stringify({ id, ...texts, inputs, steps }));
  }
  const file = join(directory, "sealwatch.yaml");
  const paths = { store: { path: join(directory, "runs.db") }, runbooks: { directory: "runbooks" } };
  await writeFile(file, stringify({ ...paths, ...config }));
  return file;
}

const person = (name: string): Actor => ({ id: name, name, role: "approver", groups: [] });

/** The runs of a configuration, as the server wires them. */
export async function openSite(file: string) {
  const loading = await loadSettings(file, {});
  if (!loading.ok) throw new Error(JSON.stringify(loading.findings));
  const { config: written, runbooks } = loading.settings;
  const people = ["alice", "bob", "carol"].map((name) => ({ name, cli: name, role: "approver" as const, groups: [] }));
  const config = { ...written, access: { ...written.access, people } };
  const log = recordingLogger();
  const core = await openCore({ config, env: {}, catalog: () => runbooks, logger: log.logger });
  await core.runs.begin();
  const { runs } = core;

  /** Waits until the run has ended or needs people. */
  const settled = async (runId: string): Promise<OpenRun | FinishedRun> => {
    for (;;) {
      const { promise, resolve } = Promise.withResolvers<unknown>();
      const unsubscribe = runs.subscribe(resolve);
      const run = (await runs.get(runId))?.run;
      const isStill = run?.status !== "open" || ["gate", "unknown", "stuck"].includes(run.phase.name);
      if (!isStill) await promise;
      unsubscribe();
      if (isStill && run !== undefined) return run;
    }
  };
  return {
    core,
    log,
    settled,
    start: async (runbook: string, inputs: Record<string, string> = {}) => {
      const started = await runs.start({
        runbook,
        inputs: { cluster: "prod", ...inputs },
        by: person("alice"),
        origin: { surface: "cli" },
      });
      if (!started.ok) throw new Error(started.why);
      return await settled(started.runId);
    },
    approve: async (run: OpenRun | FinishedRun, ...names: string[]) => {
      for (const name of names) {
        const answer = await runs.request({ type: "approve", runId: run.id, gateId: gateOf(run).id, by: person(name) });
        if (!answer.ok) throw new Error(answer.why);
      }
      return await settled(run.id);
    },
    abort: async ({ id }: OpenRun | FinishedRun) =>
      await runs.request({ type: "abort", runId: id, reason: "enough", by: person("alice") }),
  };
}

export function gateOf(run: OpenRun | FinishedRun) {
  if (run.status === "open" && run.phase.name === "gate") return run.phase.gate;
  throw new Error(`the run stands at no gate: ${JSON.stringify(run.steps)}`);
}
