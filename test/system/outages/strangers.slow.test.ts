/* Requests without a valid credential, among real clients at the same address (P20). */
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { expect, it } from "@jest/globals";
import { SignJWT } from "jose";
import { waitFor } from "../../../src/demo/wait-for.ts";
import type { Evaluation } from "../../../src/diagnosis/evaluation/evaluate.ts";
import { startDrill } from "../runbooks/drills/drill-fixture.ts";
import { describeOnBoth } from "../../support/real.ts";
import { every } from "./application.ts";
import { Client, createEnvironment, PASSWORD, withAuditLogs, type Environment } from "./client-environment.ts";
import { watchStatus } from "./client-screens.ts";

const USERS = ["anna", "ben", "carla"];

/** Mounts JWT auth with one role. Each login has a new JWT. */
async function mountJwt({ admin }: Environment, client: Client, role: string) {
  const mount = `auth/jwt-${role}`;
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const settings = { role_type: "jwt", user_claim: "sub", bound_audiences: "vault" };
  await admin.write(`sys/${mount}`, { type: "jwt" });
  await admin.write(`${mount}/config`, { jwt_validation_pubkeys: [publicKey.export({ type: "spki", format: "pem" })] });
  await admin.write(`${mount}/role/${role}`, settings);
  const sign = () =>
    new SignJWT({ sub: role, aud: "vault", jti: randomUUID() })
      .setProtectedHeader({ alg: "ES256" })
      .setIssuedAt()
      .setExpirationTime("1h")
      .sign(privateKey);
  const send = (jwt: string) => client.send("POST", `${mount}/login`, { role, jwt }, "");
  return {
    login: async () => await send(await sign()),
    guess: () => send("x"),
    change: (author: Client, more: object) => author.write(`${mount}/role/${role}`, { ...settings, ...more }),
  };
}

function alarmsOf({ problems, audit }: Evaluation): readonly string[] {
  const { events = [], load } = audit?.activity.usage ?? {};
  return [
    ...problems.filter(({ severity }) => severity === "critical").map(({ name, mount }) => `${name} ${mount}`),
    ...(audit?.failures ?? []).map(({ callers, change }) => `${callers.join()} fails, after ${change?.path}`),
    ...events.filter(({ kind }) => kind === "seal").map(({ kind }) => `event ${kind}`),
    ...(load?.requests ?? []).filter(({ caller }) => caller === "admin2").map(({ caller }) => `${caller} is busy`),
  ];
}

describeOnBoth(["vault", "openbao", "postgresql"], "requests without a valid credential", (product) => {
  it("page no one and blame no one, until they lock a real client out", async () => {
    await using resources = new AsyncDisposableStack();
    const options = { runbooks: ["clients-failing"], readInterval: "5s", ...withAuditLogs() };
    const fixture = resources.use(await startDrill({ product, nodes: 1, tls: false }, options));
    const environment = await createEnvironment(fixture.cluster, resources);
    const { admin, operator, createApplication } = environment;
    const anyone = new Client(fixture.cluster.nodes, 200);
    const pipeline = await mountJwt(environment, anyone, "pipeline");
    const builder = await mountJwt(environment, anyone, "builder");
    const { credentials } = await createApplication("shop", {}, 1);
    const loginAs = (user: string, password: string) =>
      anyone.send("POST", `auth/userpass/login/${user}`, { password }, "");
    for (const user of USERS) {
      await admin.write(`auth/userpass/users/${user}`, { password: PASSWORD });
      await loginAs(user, PASSWORD);
    }
    for (let login = 0; login < 3; login++) await pipeline.login();
    await pipeline.change(operator, { token_ttl: 600 });
    let logins = 0;
    resources.use(every(1000, () => builder.login().then(() => logins++)));
    resources.use(every(1000, () => anyone.send("POST", "auth/approle/login", credentials, "")));
    resources.use(every(5000, fixture.scrape));
    const evaluate = await watchStatus(fixture, resources);
    const alarms = new Set<string>();
    const watchUntil = (what: string, isDone: (evaluation: Evaluation) => boolean, timeoutMs = 120_000) =>
      waitFor(
        what,
        async () => {
          const evaluation = await evaluate();
          for (const alarm of alarmsOf(evaluation)) alarms.add(alarm);
          return isDone(evaluation) ? evaluation : undefined;
        },
        { timeoutMs, everyMs: 3000 },
      );

    for (const token of ["", "made-up", operator.token])
      await expect(anyone.send("GET", "sys/seal%20", undefined, token)).rejects.toThrow(/^4/u);
    const guesses = resources.use(new DisposableStack());
    guesses.use(every(13_000, pipeline.guess));
    guesses.use(every(10_000, (turn) => loginAs(USERS[turn % 3] ?? "", "wrong")));
    guesses.use(every(1000, () => loginAs("admin2", "wrong")));
    guesses.use(every(1000, (turn) => anyone.send("GET", "secret/data/shop/db", undefined, turn % 2 ? "made-up" : "")));
    await watchUntil("the usual traffic", () => logins >= 30);
    guesses.use(every(60, builder.guess));
    await watchUntil("a minute of the flood", () => logins >= 100);
    guesses.dispose();

    await pipeline.login();
    expect([...alarms]).toEqual([]);

    await watchUntil("a minute without the flood", () => logins >= 165);
    await builder.change(operator, { bound_audiences: "another" });
    await operator.write("auth/approle/role/shop", { token_ttl: 600 });
    const wrong = { ...credentials, secret_id: "wrong" };
    await Promise.allSettled(Array.from({ length: 12 }, () => anyone.send("POST", "auth/approle/login", wrong, "")));
    const { audit, problems } = await watchUntil("both outages", (each) => each.audit?.failures.length === 2, 60_000);

    expect(problems.filter(({ name }) => name === "mount-failing")).toHaveLength(2);
    expect(audit?.failures.toSorted((left, right) => left.mount.localeCompare(right.mount))).toMatchObject([
      { callers: ["shop"], isLockedOut: true, change: undefined },
      { callers: ["builder"], change: { caller: "operator", fields: ["bound_audiences"] } },
    ]);
  }, 420_000);
});
