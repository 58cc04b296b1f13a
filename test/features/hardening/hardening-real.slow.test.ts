import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { HARDENING_POLICY } from "../../../src/features/hardening/permissions.ts";
import { renderPolicy } from "../../../src/vocabulary/vault-policy.ts";
import { call } from "../../cli/captured-io.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { prepareCheck, statesOf } from "./checked-cluster.ts";
import { POLICIES } from "./policies.ts";

describeOnBoth(["vault", "openbao"], "sealwatch doctor --hardening on a real server", (product) => {
  const stack = new AsyncDisposableStack();
  let server: OpenBaoCluster;
  let directory: string;
  let checked: Awaited<ReturnType<typeof prepareCheck>>;

  beforeAll(async () => {
    directory = stack.use(await temporaryDirectory()).path;
    const audit = [{ name: "void", type: "file", options: { file_path: "discard" } } as const];
    server = stack.use(await openBaoForTest({ product, nodes: 1, tls: false, audit }));
    checked = await prepareCheck(server, directory);
  });
  afterAll(async () => await stack.disposeAsync());

  it("reads every point with the printed policy, shows no whole accessor, and makes no store", async () => {
    await checked.configure({ nodes: checked.nodes, backups: [{ name: "local", directory }] });
    const { accessor } = (await checked.root("GET", "auth/token/lookup-self")).data;

    const { code, out, err } = await checked.doctor();

    expect(code).toBe(1);
    expect(out).toMatch(/^ {2}BAD +tls +vault-0: no TLS on 127\.0\.0\.1:\d+$/mu);
    expect(out).toMatch(/^ {2}good +audit-devices +2 devices log every request: .* void\/ \(discards its lines\)$/mu);
    expect(out).toMatch(/^ {2}good +wildcard-policies +no rule for everything in \d+ policies$/mu);
    expect(out).toMatch(/^ {2}(?:good|BAD) +mlock .* swap$/mu);
    expect(out).toMatch(/^ {2}UNKNOWN +tested-restores /mu);
    expect(out).toContain(`1 root token among 2 tokens: accessor ${accessor.slice(0, 8)}…`);
    expect(out).toContain(`${product === "vault" ? "vault" : "bao"} operator unseal -migrate`);
    expect([accessor, server.rootToken].some((secret) => (out + err).includes(secret))).toBe(false);
    expect(existsSync(join(directory, "sealwatch.db"))).toBe(false);
  });

  it("calls a policy broad exactly where the server lets it reach beyond one mount", async () => {
    for (const [index, [what, state, policy]] of POLICIES.entries()) {
      await checked.root("PUT", `sys/policies/acl/case-${index}`, { policy });
      const token = (await checked.root("POST", "auth/token/create", { policies: [`case-${index}`] })).auth
        .client_token;
      const { data: held } = await checked.root("POST", "sys/capabilities", {
        token,
        paths: ["sys/rotate", "other/secret"],
      });
      const changes = held["sys/rotate"].some((each) => !["deny", "read", "list"].includes(each));
      expect([what, changes || held["other/secret"].includes("read")]).toEqual([what, state === "bad"]);
    }

    const { points } = await checked.check();

    const broad = POLICIES.flatMap(([, state], index) => (state === "bad" ? `case-${index}` : []));
    expect(points["wildcard-policies"]?.seen.match(/case-\d+/gu)).toEqual(broad);
  });

  it("says where its walks ended at the limit", async () => {
    await checked.configure({ nodes: checked.nodes }, { hardening: { maxRequests: 1 } });

    const { points } = await checked.check();

    expect(points["root-tokens"]?.state).not.toBe("good");
    expect(points["root-tokens"]?.seen).toMatch(/among 1 of \d+ tokens.*maxRequests allows 1$/u);
    await checked.configure();
  });

  it("sends the token of --token-file to one cluster only", async () => {
    const config = join(directory, "two.yaml");
    await writeFile(config, stringify({ clusters: ["a", "b"].map((name) => ({ name, nodes: checked.nodes })) }));

    expect(await call(["doctor", "--token-file", checked.tokenFile, "--config", config])).toMatchObject({
      code: 2,
      err: expect.stringContaining("name it: a, b"),
    });
  });

  it("satisfies doctor, once the collector is on, with the exporter's policy", async () => {
    const file = join(directory, "exporter-token");
    await checked.configure({ nodes: checked.nodes, token: { file } }, { collectors: ["hardening"] });
    await writeFile(file, await checked.createToken("exporter"));

    const { out } = await call(["doctor", "--config", checked.configFile]);

    expect(out).toMatch(/^ {2}ok +permissions /mu);
    await checked.configure();
  });

  it("names the missing right where the token may not list accessors", async () => {
    await writeFile(checked.tokenFile, await server.createToken(renderPolicy(HARDENING_POLICY)));

    expect((await checked.check()).points["root-tokens"]).toMatchObject({
      state: "unknown",
      seen: expect.stringContaining('path "auth/token/accessors/" { capabilities = ["list", "sudo"] }'),
    });
  });

  it("calls nothing good or bad when the server is gone, and exits with 1", async () => {
    await server.stop();

    const result = await checked.check();

    expect(new Set(Object.values(statesOf(result)))).toEqual(new Set(["unknown", "not-applicable"]));
    expect(result.code).toBe(1);
  });
});
