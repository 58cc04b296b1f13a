import { appendFile, mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { packageRoot } from "../../../src/lib/package/files.ts";
import { createApiRouter, type ApiOptions } from "../../../src/web/api.ts";
import { ROUTES } from "../../../src/web/server/routes.ts";
import { MAIN } from "../../support/program/serve-process.ts";
import { describeOnBoth } from "../../support/real.ts";
import { begin, seeRun } from "../../support/slack-actions.ts";
import { examplePath } from "../../web/example-path.ts";
import { startDrill, type DrillFixture } from "../runbooks/drills/drill-fixture.ts";
import { NODE_ADDRESS, startIsolatedHosts, type Hosts } from "../runbooks/drills/isolated-hosts.ts";
import { render } from "./render.ts";
import type { Visit, Visited } from "./visit.ts";

const PLANTED = {
  person: "alice",
  note: "the spare disk is in drawer nine",
  logText: "tracer-of-the-log",
  caller: "payrollbatch",
  secretPath: "salaries/board",
};

const PROXY_SECRET = "canary-secret-of-the-proxy-of-32-characters";
const VIEWER = { "X-Person": "dave", "X-Sealwatch-Proxy-Secret": PROXY_SECRET };

/** What the upgrade step gives to a team that has a login in front. */
const BEHIND_LOGIN = {
  externalUrl: "https://sealwatch.example.org",
  access: { people: [{ name: "dave", role: "viewer", oidc: "dave" }] },
  signIn: { sessionKey: { env: "PROXY" }, proxy: { userHeader: "X-Person", secret: { env: "PROXY" } } },
};

const [REMOTE, LOOPBACK] = [`http://${NODE_ADDRESS}:9410`, "http://127.0.0.1:9410"];

/** The server's list has the API as one route, so its paths come from its own router. */
function everyRoute(): readonly string[] {
  const reporter = { status: "", why: "", changes: "", expiry: "" };
  const api = createApiRouter({ signIn: {}, reporter } as unknown as ApiOptions);
  const ofApi = api.stack.flatMap(({ route }) => (route ? `/api${route.path.replaceAll(/[{}]/gu, "")}` : []));
  return [...ROUTES.map(({ path }) => path), ...ofApi, "/no-such-page"];
}

describeOnBoth(["helm", "ip"], "a visitor of the chart's pod from another network namespace", (product) => {
  const stack = new AsyncDisposableStack();
  let fixture: DrillFixture;
  let hosts: Hosts;
  let runId: string;

  const entry = () => {
    const { name, address, directory } = fixture.cluster.node("vault-0");
    const logs = {
      log: { file: join(fixture.directory, "node.log") },
      auditLog: { file: join(directory, "audit-file-a.log") },
    };
    const tls = { caFile: fixture.cluster.caFile };
    return { name: "prod", nodes: [{ name, address, ...logs }], tls, token: { env: "VAULT" } };
  };

  async function visit(from: "node" | "client", visits: readonly Visit[]): Promise<readonly Visited[]> {
    const file = join(fixture.directory, "visits.json");
    await writeFile(file, JSON.stringify(visits));
    return JSON.parse(await hosts[from](`node ${join(packageRoot, "test/system/helm/visit.ts")} ${file}`)) as Visited[];
  }

  async function one(from: "node" | "client", line: string, headers = {}): Promise<Pick<Visited, "status" | "text">> {
    const [method = "", path = ""] = line.split(" ");
    const url = (from === "node" ? LOOPBACK : REMOTE) + path;
    return (await visit(from, [{ method, url, headers }]))[0] ?? { status: 0, text: "" };
  }

  /** Runs the rendered configuration and variables. Only the volumes' paths are replaced. */
  async function startPod(config: object, values: object = {}): Promise<AsyncDisposable> {
    const { of } = await render({ config: { clusters: [entry()], ...config }, ...values });
    const text = of("ConfigMap").find(({ data }) => data?.["config.yaml"])?.data?.["config.yaml"] ?? "";
    const { template } = (of("Deployment")[0]?.["spec"] ?? {}) as {
      template: { spec: { containers: [{ env: { name: string; value: string }[] }] } };
    };
    const env = template.spec.containers[0].env.map(({ name, value }) => `${name}='${value}'`).join(" ");
    const file = join(fixture.directory, "rendered.yaml");
    await writeFile(file, text.replaceAll(/\/(?:etc|var\/lib)\/sealwatch/gu, fixture.directory));
    const pod = stack.use(hosts.startOnNode(`${env} node ${MAIN} serve --config ${file}`));
    await waitFor("the pod", async () => {
      if (!pod.said().includes("sealwatch listens on")) throw new Error(pod.said());
      return !/: (?:starting|waiting)/u.test((await one("node", "GET /-/ready")).text) || undefined;
    });
    return pod;
  }

  /** Every route, with each kind of id and the parameters that pages read. Gives what is private, and where it was. */
  async function walk(from: "node" | "client", headers: Record<string, string> = {}) {
    const query = "?cluster=prod&catch-up&runbook";
    const paths = everyRoute().flatMap((route) =>
      [runId, "prod", "recover-cluster", "1"].map((id) => examplePath(route, id)),
    );
    const lines = [...new Set(paths)].flatMap((path) => [`GET ${path}`, `GET ${path}${query}`, `POST ${path}`]);
    const visits = [...lines, "GET /probe?target=prod", "GET /probe?target=prod&debug=true"].map((line) => {
      const [method = "", path = ""] = line.split(" ");
      return { method, url: (from === "node" ? LOOPBACK : REMOTE) + path, headers };
    });
    const visited = await visit(from, visits);
    return Object.entries({ ...PLANTED, run: runId }).flatMap(([what, planted]) =>
      visited
        // A response may repeat the id that was asked for.
        .filter(({ url, text }) => text.includes(planted) && !url.includes(planted))
        .map(({ method, url }) => ({ what, where: `${method} ${url}` })),
    );
  }

  /** The node logs an error and dies while a run is open, and a client's read is denied. */
  async function plantLogs(): Promise<void> {
    const { cluster, directory } = fixture;
    const node = cluster.node("vault-0");
    await cluster.call(node, "POST", "sys/mounts/kv", { type: "kv" });
    const login = { display_name: PLANTED.caller, policies: ["default"] };
    const { body } = await cluster.call(node, "POST", "auth/token/create", login);
    const token = (body as { auth: { client_token: string } }).auth.client_token;
    await cluster.call(node, "GET", `kv/${PLANTED.secretPath}`, undefined, token);
    await cluster.stop();
    await appendFile(join(directory, "node.log"), `Error initializing storage: ${PLANTED.logText}\n`);
  }

  beforeAll(async () => {
    fixture = stack.use(await startDrill({ nodes: 1, product }, { runbooks: ["recover-cluster"] }));
    const { app, directory, cluster, env } = fixture;
    await writeFile(join(directory, "node.log"), "");
    const account = { cwd: packageRoot, env: { PATH: process.env["PATH"], VAULT: env.VAULT, PROXY: PROXY_SECRET } };
    const ports = cluster.nodes.map(({ address }) => new URL(address).port);
    hosts = stack.use(await startIsolatedHosts(ports, account));
    await plantLogs();
    runId = await begin(fixture, { command: "runbook recover-cluster cluster=prod" });
    await seeRun(app, runId, "has a task", ({ run }) => run.status === "open" && run.phase.name === "manual");
    const by = { id: PLANTED.person, name: PLANTED.person, role: "responder", groups: [] } as const;
    await app.core.runs.request({ type: "note", runId, by, text: PLANTED.note });
    await fixture.stopApp();
    // The chart's folder for a team's own runbooks.
    await rm(join(directory, "runbooks"), { recursive: true });
    await mkdir(join(directory, "runbooks"));
  });
  afterAll(async () => await stack.disposeAsync());

  describe("with a login in front", () => {
    let pod: AsyncDisposable;
    beforeAll(async () => {
      pod = await startPod(BEHIND_LOGIN, { ingress: { enabled: true, hosts: ["watch.example.net"] } });
    });
    afterAll(async () => await pod[Symbol.asyncDispose]());

    it("finds everything that was planted as a viewer, and nothing without the login", async () => {
      await waitFor(
        "the logs",
        async () => (await one("client", "GET /", VIEWER)).text.includes(PLANTED.logText) || undefined,
      );
      const found = new Set((await walk("client", VIEWER)).map(({ what }) => what));

      expect([...found]).toEqual([...Object.keys(PLANTED), "run"]);
      expect(await walk("client")).toEqual([]);
    });

    it.each(["sealwatch.example.org", "watch.example.net"])("gets the pages under the name %s", async (Host) => {
      expect((await one("client", "GET /runs", { ...VIEWER, Host })).text).toContain(runId);
    });
  });

  describe("with a person, and otherwise the default values", () => {
    beforeAll(async () => {
      await startPod({ access: { people: [{ name: "erin", role: "responder", cli: "erin" }] } });
    });

    it("finds no run, log text or name on any route, even if it claims to be on loopback", async () => {
      expect(await walk("client")).toEqual([]);
      expect(await walk("client", { Host: "localhost:9410", "X-Forwarded-For": "127.0.0.1" })).toEqual([]);
    });

    it("is helped by an alert's link", async () => {
      const { status, text } = await one("client", "GET /runbooks/recover-cluster?cluster=prod");

      expect(status).toBe(200);
      for (const help of [">Down<", "vault-0", "Next:", "sealwatch run recover-cluster", "By hand"])
        expect(text).toContain(help);
    });

    it("is told for each private page a command that shows its content in the pod", async () => {
      const setUp = `export SEALWATCH_CONFIG=${join(fixture.directory, "rendered.yaml")}; sealwatch() { node ${MAIN} "$@"; }`;
      const contents = { [`/runs/${runId}`]: runId, "/incidents": "prod-", "/why": PLANTED.caller, "/changes": "kv" };

      for (const [path, content] of Object.entries(contents)) {
        const [command] = /(?<=<pre>)sealwatch [^<]+/u.exec((await one("client", `GET ${path}`)).text) ?? [];
        // The exit code tells whether something was found.
        expect(await hosts.node(`${setUp}; ${command}; true`)).toContain(content);
      }
    });

    it.each(["POST /-/reload", "GET /probe?target=prod&debug=true", "GET /exporter", "GET /runs"])(
      "is refused %s, which works on the pod's loopback, as through a port-forward",
      async (line) => {
        expect([(await one("client", line)).status, (await one("node", line)).status]).toEqual([403, 200]);
      },
    );

    it.each([
      ["GET /metrics", "any.example.org", 200],
      ["GET /probe?target=prod", "any.example.org", 200],
      ["GET /-/ready", "any.example.org", 200],
      ["GET /", "sealwatch.watch.svc:9410", 200],
      ["GET /", "sealwatch.watch.svc.cluster.local:9410", 200],
      ["GET /", "any.example.org", 421],
    ])("gets for %s under the name %s the status %d", async (line, Host, status) => {
      expect((await one("client", line, { Host })).status).toBe(status);
    });
  });
});
