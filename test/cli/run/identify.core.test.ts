import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { terminalUser } from "../../../src/app/system.ts";
import { createIdentify } from "../../../src/cli/run/run-terminal.ts";
import { startSlackStandIn } from "../../support/slack/stand-in.ts";
import type { Actor } from "../../../src/people/access/person.ts";
import { loadSettings } from "../../app/load-settings.ts";
import { AUDIENCE, startIssuer, type Issuer, type TokenParts } from "../../people/identity/issuer.ts";
import { copyRunbooks } from "../../support/copy-runbooks.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

const SLACK = { appToken: { env: "APP" }, botToken: { env: "BOT" }, channel: "C0INCIDENTS" };
const env = { APP: "xapp-made-up", BOT: "xoxb-made-up" };

type Fixture = AsyncDisposable & {
  readonly who: () => Promise<Actor>;
  readonly configure: (access: unknown, parts?: object) => Promise<void>;
  /** Writes a fresh token to the file; undefined removes the file. */
  readonly show: (parts: TokenParts | undefined) => Promise<string>;
};

/** A terminal with a configuration and, where an issuer is given, a token's file. */
async function open(
  access: object,
  { issuer, parts = {} }: { issuer?: Issuer; parts?: object } = {},
): Promise<Fixture> {
  const directory = await temporaryDirectory();
  const file = join(directory.path, "sealwatch.yaml");
  const idTokenFile = join(directory.path, "id-token");
  const configure = async (next: unknown, more: object = parts): Promise<void> =>
    await writeFile(
      file,
      stringify({
        clusters: [{ name: "prod", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }] }],
        runbooks: { directory: await copyRunbooks(["first-look"], join(directory.path, "runbooks")) },
        access: next,
        ...more,
      }),
    );
  await configure(access);
  const loading = await loadSettings(file, env);
  if (!loading.ok) throw new Error(loading.findings.map(({ message }) => message).join("\n"));
  const given = issuer === undefined ? {} : { idTokenFile };
  return {
    who: createIdentify({ settings: loading.settings, env, ...given }),
    configure,
    show: async (token) => {
      await rm(idTokenFile, { force: true });
      if (token === undefined || issuer === undefined) return "";
      const seconds = Math.floor(Date.now() / 1000);
      const text = await issuer.sign({ ...token, claims: { iat: seconds, exp: seconds + 300, ...token.claims } });
      await writeFile(idTokenFile, `${text}\n`, { mode: 0o600 });
      return text;
    },
    [Symbol.asyncDispose]: async () => await directory[Symbol.asyncDispose](),
  };
}

const oidcOf = ({ address }: Issuer): object => ({ issuer: address, audience: AUDIENCE });

describe("whoIsThere", () => {
  it("is the user of the operating system where nobody shows a token", async () => {
    await using fixture = await open({ people: [{ name: "alice", role: "responder", cli: terminalUser() }] });
    expect(await fixture.who()).toMatchObject({ id: "alice", role: "responder" });
  });

  it("goes by the configuration of the moment, in which an invalid list gives no role", async () => {
    await using fixture = await open({ people: [{ name: "alice", role: "admin", cli: terminalUser() }] });
    await fixture.configure({ people: [{ name: "alice", role: "viewer", cli: terminalUser() }] });
    expect((await fixture.who()).role).toBe("viewer");
    await fixture.configure({ people: "nobody" });
    expect((await fixture.who()).role).toBeUndefined();
    await fixture.configure({});
    expect(await fixture.who()).toMatchObject({ id: `cli:${terminalUser()}`, role: undefined });
  });

  it("is whoever the token of this moment says, though the user of the operating system is another", async () => {
    await using issuer = await startIssuer();
    await using fixture = await open(
      {
        people: [
          { name: "alice", role: "responder", cli: terminalUser(), oidc: "sub-alice" },
          { name: "bob", role: "approver", oidc: "sub-bob" },
        ],
        groups: [{ name: "ops", role: "admin", claim: { value: "vault-ops" } }],
        oidc: oidcOf(issuer),
      },
      { issuer },
    );
    await fixture.show({ claims: { sub: "sub-bob" } });
    expect(await fixture.who()).toMatchObject({ id: "bob", role: "approver", groups: [] });
    await fixture.show({ claims: { sub: "sub-alice", groups: ["vault-ops"] } });
    expect(await fixture.who()).toMatchObject({ id: "alice", role: "admin", groups: ["ops"] });
    await fixture.show({ claims: { sub: "sub-eve", groups: [] } });
    expect(await fixture.who()).toMatchObject({ id: "oidc:sub-eve", role: undefined });
  });

  it("caches the issuer's keys between requests", async () => {
    await using issuer = await startIssuer();
    await using fixture = await open({ oidc: oidcOf(issuer) }, { issuer });
    await fixture.show({});
    for (let attempt = 0; attempt < 3; attempt++) await fixture.who();
    expect(issuer.asked).toHaveLength(2);
  });

  it.each<{ name: string; token: TokenParts | undefined; error: object }>([
    { name: "is not there", token: undefined, error: { reason: "not-found" } },
    { name: "has expired", token: { claims: { exp: 1_000_000 } }, error: { reason: "denied" } },
    { name: "is for somebody else", token: { claims: { aud: "grafana" } }, error: { reason: "denied" } },
  ])("is nobody when the token $name, not the user of the operating system", async ({ token, error }) => {
    await using issuer = await startIssuer();
    await using fixture = await open(
      { people: [{ name: "alice", role: "admin", cli: terminalUser() }], oidc: oidcOf(issuer) },
      { issuer },
    );
    const text = await fixture.show(token);
    const failing = fixture.who();
    await expect(failing).rejects.toMatchObject({ name: "FailureError", ...error });
    const thrown: unknown = await failing.catch((caught: unknown) => caught);
    if (text !== "") expect(String(thrown)).not.toContain(text.slice(0, 30));
  });

  it("has at the terminal what Slack gives, as long as Slack gives it", async () => {
    await using slack = await startSlackStandIn({
      botToken: env.BOT,
      appToken: env.APP,
      users: [{ id: "U0ALICE", name: "alice" }],
      userGroups: [{ id: "S0DBA111", handle: "dba", users: ["U0ALICE"] }],
      channel: { id: SLACK.channel, name: "incidents" },
      clock: { now: () => Date.now() },
    });
    const access = {
      people: [{ name: "alice", role: "viewer", cli: terminalUser(), slack: "U0ALICE" }],
      groups: [{ name: "dba", role: "approver", slackUserGroup: "@dba" }],
    };
    const parts = { slack: { ...SLACK, apiUrl: slack.apiUrl } };
    await using fixture = await open(access, { parts });
    expect(await fixture.who()).toMatchObject({ id: "alice", role: "approver", groups: ["dba"] });
    slack.failNext("usergroups.list", { status: 503 });
    await using another = await open(access, { parts });
    const alone = await another.who();
    expect(alone).toMatchObject({ id: "alice", role: "viewer", groups: [] });
    expect(alone.standing?.untold[0]).toMatch(
      /^whether they are in group dba could not be read from Slack since .* UTC \(unreachable\)$/u,
    );
  });
});
