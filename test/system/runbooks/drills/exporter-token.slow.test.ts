import { readFile, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, jest } from "@jest/globals";
import { parse, stringify } from "yaml";
import { z } from "zod";
import type { ServerProduct } from "../../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../../support/real.ts";
import { write } from "../../outages/operator.ts";
import {
  answeredBy,
  runDrill,
  doneBy,
  waitForRun,
  type DrillResult,
  type StepContext,
  type StepHandler,
} from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { pathOf, textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(400_000);

const COMMAND = { command: "runbook exporter-token prod" };
const FOR_METRICS = { use: answeredBy("alice", "metrics only") };
const NEW_TOKEN = { how: answeredBy("alice", "a new token") };
const Created = z.object({ auth: z.object({ client_token: z.string() }) });

describeOnBoth(["vault", "openbao", "openssl"], "exporter-token on a real cluster", (product) => {
  it("replaces an expiring token, goes on only when the new one has the right policy, and sees the old one revoked", async () => {
    await using drill = await startWithFile(product);
    const { fixture, file, run, keep } = drill;
    const old = await drill.endingToken();

    const carried = await runDrill(
      fixture,
      { alert: "SealwatchTokenEndsSoon" },
      {
        use: answeredBy("alice", "runbooks too"),
        ...NEW_TOKEN,
        replace: async (moment) => {
          const [policy = "", create = ""] = commandsOf(moment);
          await run(create.replace("-policy=sealwatch-all", "-policy=default"));
          await keep(file);
          await waitForText(moment, "its policy lacks");
          await run(`${policy} && ${create}`);
        },
        revoke: drill.runsAll,
      },
    );

    expect(textOf(carried.ended, "own")).toContain("and nothing renews it");
    expect(textOf(carried.ended, "done")).toContain("The old token is gone");
    expect((await drill.lookUp(old)).statusCode).toBe(403);
    expect((await drill.lookUp(await keep(file))).body).toMatchObject({ data: { orphan: true, period: 768 * 3600 } });
    await drill.end(carried, {
      name: "ending",
      fault: "the token has a day left of 32, and the first new one has the wrong policy",
      begun: "alert SealwatchTokenEndsSoon",
    });
  });

  describe("in other situations", () => {
    it("distinguishes a missing file, an expired token, a token without any right, an old policy and a sealed cluster", async () => {
      await using drill = await startWithFile(product);
      const { fixture, file } = drill;
      const script = { ...FOR_METRICS, ...NEW_TOKEN, replace: drill.runsAll, rewrite: drill.runsAll };
      const fixedAfter = async (fault: () => Promise<unknown>): Promise<string> => {
        await fault();
        const { ended } = await runDrill(fixture, COMMAND, script);
        expect(ended.run).toMatchObject({ result: "resolved" });
        await drill.keep(file);
        return textOf(ended, "own");
      };

      expect(await fixedAfter(async () => await rm(file))).toContain("there is no such file");
      expect((await stat(file)).mode & 0o777).toBe(0o600);
      expect(await fixedAfter(async () => await drill.give({ policies: ["none"], no_default_policy: true }))).toContain(
        "its policy lacks auth/token/lookup-self",
      );
      const policy = `path "sys/audit" { capabilities = ["read"] }`;
      expect(
        await fixedAfter(async () => await write(fixture.cluster, "sys/policies/acl/sealwatch-exporter", { policy })),
      ).toContain("sys/metrics");
      const expiring = await drill.give({ policies: ["sealwatch-exporter"], ttl: "1s" });
      await waitFor("its end", async () => (await drill.lookUp(expiring)).statusCode === 403 || undefined);
      const carried = await runDrill(
        fixture,
        { alert: "SealwatchCollectorFailing", labels: { collector: "raft" } },
        script,
      );

      expect(textOf(carried.ended, "own")).toContain("token is refused");
      await drill.keep(file);
      await drill.end(carried, {
        name: "expired",
        fault: "the token has expired",
        begun: "alert SealwatchCollectorFailing",
      });
      expect(pathOf((await runDrill(fixture, COMMAND, {})).ended).at(-1)).toBe("fine");
      await (await fixture.cluster.activeNode()).seal();
      expect(pathOf((await runDrill(fixture, COMMAND, {})).ended).at(-1)).toBe("leaderless");
    });

    it("renews a token in a variable, and replaces it across a restart when it was revoked", async () => {
      await using drill = await startWithFile(product);
      const { fixture } = drill;
      const old = await drill.endingToken();
      await drill.restartWith({ token: { env: "VAULT" } }, old);

      const renewed = await runDrill(fixture, COMMAND, {
        ...FOR_METRICS,
        ...NEW_TOKEN,
        replace: async ({ loaded: { run } }) => {
          await drill.run(
            /(?:vault|bao) token renew [^\\]+/u.exec(JSON.stringify(run.status === "open" && run.phase))?.[0] ??
              "false",
          );
        },
      });
      await write(fixture.cluster, "auth/token/revoke", { token: old });
      const carried = await runDrill(fixture, COMMAND, {
        ...FOR_METRICS,
        ...NEW_TOKEN,
        replace: async (moment) => {
          await drill.runsAll(moment);
          await drill.restartWith({ token: { env: "VAULT" } }, await drill.keep(drill.atHome("sealwatch-token")));
        },
      });

      expect(renewed.ended.run).toMatchObject({ result: "resolved" });
      expect(pathOf(renewed.ended)).not.toContain("old");
      await drill.end(carried, { name: "revoked", fault: "the token in a variable was revoked" });
    });

    it("moves to AppRole, gives its role the policy back, and repairs the login when its secret id is gone and the role is locked", async () => {
      await using drill = await startWithFile(product);
      const { fixture, run } = drill;
      const old = await drill.endingToken();
      const secretId = drill.atHome("sealwatch-secret-id");
      let roleId = "";
      await write(fixture.cluster, "sys/auth/approle", { type: "approle" });
      await write(fixture.cluster, "auth/approle/role/sealwatch", { token_policies: "canaries" });

      const moved = await runDrill(fixture, COMMAND, {
        ...FOR_METRICS,
        how: answeredBy("alice", "AppRole"),
        approle: async (moment) => {
          // The second command would enable the auth method, and fails because that is in use.
          for (const command of commandsOf(moment).toSpliced(1, 1)) await run(command);
          roleId = (await run(commandsOf(moment)[3] ?? "false")).trim();
          await drill.restartWith({ auth: { method: "approle", roleId, secretId: { file: secretId } } });
        },
        revoke_unseen: async (moment) => {
          await drill.runsAll(moment);
          await doneBy("alice")(moment);
        },
      });
      expect(moved.ended.run).toMatchObject({ result: "resolved" });
      expect(textOf(moved.ended, "done")).toContain("cannot see whether the old token is revoked");
      expect((await drill.lookUp(old)).statusCode).toBe(403);
      const role = await fixture.cluster.call(await fixture.cluster.activeNode(), "GET", "auth/approle/role/sealwatch");
      expect(role.body.data.token_policies).toEqual(["canaries", "sealwatch-exporter"]);

      await write(fixture.cluster, "auth/approle/role/sealwatch", { token_policies: "default" });
      await drill.restartWith({});
      const widened = await runDrill(fixture, COMMAND, {
        ...FOR_METRICS,
        role: async (moment) => {
          await write(fixture.cluster, "auth/approle/role/sealwatch", { token_policies: "sealwatch-exporter" });
          await drill.runsAll(moment);
        },
      });
      expect(widened.ended.run).toMatchObject({ result: "resolved" });
      expect(pathOf(widened.ended)).toContain("role");

      await write(fixture.cluster, "auth/approle/role/sealwatch/secret-id/destroy", {
        secret_id: await drill.keep(secretId),
      });
      await write(fixture.cluster, "sys/leases/revoke-prefix/auth/approle/login");
      const login = { role_id: roleId, secret_id: "wrong" };
      await waitFor("the lock", async () => {
        const response = await fixture.cluster.call(
          await fixture.cluster.activeNode(),
          "PUT",
          "auth/approle/login",
          login,
          "",
        );
        return response.statusCode === 403 || undefined;
      });
      const carried = await runDrill(fixture, COMMAND, {
        login: async (moment) => {
          await run(commandsOf(moment).join(" && ").replace("ROLE_ID", roleId).replaceAll("ROLE", "sealwatch"));
        },
      });

      expect(textOf(carried.ended, "own")).toContain("login fails");
      await drill.keep(secretId);
      await drill.end(carried, { name: "login", fault: "AppRole's secret id is destroyed, and the role is locked" });
    });
  });
});

/** A drill in which sealwatch reads its token from a file, and an administrator has a shell. */
async function startWithFile(product: ServerProduct) {
  const fixture = await startDrill(
    { product, nodes: 1 },
    { entry: ({ directory }) => ({ token: { file: join(directory, "token") } }) },
  );
  const { cluster, directory } = fixture;
  const file = join(directory, "token");
  await writeFile(file, fixture.env["VAULT"] ?? "");
  const shell = await openShell(fixture);
  const canaries: string[] = [];
  const keep = async (from: string): Promise<string> => {
    const secret = (await readFile(from, "utf8")).trim();
    canaries.push(secret);
    return secret;
  };
  const run = async (line: string): Promise<string> => {
    const { code, printed } = await shell(`export VAULT_TOKEN=${cluster.rootToken}; ${line}`);
    expect({ failed: code === 0 ? "" : printed }).toEqual({ failed: "" });
    return printed;
  };
  const give = async (options: object): Promise<string> => {
    await writeFile(file, Created.parse(await write(cluster, "auth/token/create", options)).auth.client_token);
    return await keep(file);
  };
  const runsAll: StepHandler = async (moment) => {
    await run(commandsOf(moment).join(" && "));
  };
  return {
    fixture,
    file,
    keep,
    run,
    runsAll,
    give,
    atHome: (name: string) => join(directory, "operator", name),
    lookUp: async (token: string) =>
      await cluster.call(await cluster.activeNode(), "GET", "auth/token/lookup-self", undefined, token),
    endingToken: async (): Promise<string> => {
      await write(cluster, "sys/policies/acl/monitoring", { policy: await fixture.terminal("policy", "exporter") });
      const token = await give({ policies: ["monitoring"], ttl: "768h" });
      await write(cluster, "auth/token/renew", { token, increment: "24h" });
      return token;
    },
    restartWith: async (access: object, variable?: string) => await restartWith(fixture, access, variable),
    end: async (carried: DrillResult, story: { name: string; fault: string; begun?: string }): Promise<void> => {
      expect(carried.ended.run).toMatchObject({ result: "resolved" });
      const reads = /^sealwatch_collector_success\S+"raft"\S* 1$/mu;
      await waitFor("a scrape that reads raft", async () => reads.test(await fixture.scrape()) || undefined);
      await endDrill({ ...fixture, secrets: () => [...fixture.secrets(), ...canaries] }, carried, {
        begun: "/vault runbook exporter-token",
        ...story,
        name: `exporter-token-${story.name}`,
        cluster: "1 node, Shamir 2 of 3",
        verified: "a scrape reads raft again, and no token or secret id is anywhere",
      });
    },
    [Symbol.asyncDispose]: async () => await fixture[Symbol.asyncDispose](),
  };
}

/** Restarts sealwatch with `access` in place of the cluster's token. */
async function restartWith(
  { stopApp, configFile, env }: DrillFixture,
  access: object,
  variable?: string,
): Promise<void> {
  const start = await stopApp();
  const config = z
    .looseObject({ clusters: z.array(z.looseObject({})) })
    .parse(parse(await readFile(configFile, "utf8")));
  const clusters = config.clusters.map((entry) => ({ ...entry, token: undefined, ...access }));
  await writeFile(configFile, stringify({ ...config, clusters }));
  if (variable !== undefined) env["VAULT"] = variable;
  await start();
}

async function waitForText({ fixture, loaded }: StepContext, text: string): Promise<void> {
  await waitForRun(fixture, loaded.run.id, `shows ${text}`, ({ run }) =>
    JSON.stringify(run.status === "open" ? run.phase : {}).includes(text),
  );
}
