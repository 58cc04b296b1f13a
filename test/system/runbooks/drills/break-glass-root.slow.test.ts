import { randomBytes } from "node:crypto";
import { describe, expect, it, jest } from "@jest/globals";
import { z } from "zod";
import { briefingOf } from "../../../../src/runs/engine/briefing.ts";
import type { LoadedRun } from "../../../../src/runs/runner/ports.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeWith, describeOnBoth } from "../../../support/real.ts";
import { waitUntilSettled } from "../../../support/settled.ts";
import { editConfig, reload, rollOut, write } from "../../outages/operator.ts";
import { answeredBy, runDrill, doneBy, waitForRun, type StepContext, type Script } from "./run-drill.ts";
import { startDrill, type DrillFixture } from "./drill-fixture.ts";
import { commandsOf, openShell } from "./operator-shell.ts";
import { pathOf, textOf } from "./path-of.ts";
import { endDrill } from "./record.ts";

jest.setTimeout(300_000);

const COMMAND = { command: "runbook break-glass-root prod" };
const REASON = "no administrator can log in";
const BEGUN = "/vault runbook break-glass-root";
const PATHS = { vault: "sys/generate-root", openbao: "sys/generate-root-token" };
const NO_TOKEN = { entry: () => ({ token: undefined }) };
const VERIFIED = "the new token wrote a policy and is refused afterwards; no share, OTP or token is anywhere";

describeOnBoth(["vault", "openbao", "openssl", "gpg"], "break-glass-root on a real cluster", (product) => {
  it("refuses a ceremony that is open already, follows its own past a wrong share, and sees the revocation", async () => {
    await using fixture = await startDrill({ product, nodes: 1 });
    const people = await gather(fixture, { hasLogin: product === "openbao", wrongShare: true });
    await write(fixture.cluster, `${PATHS[product]}/attempt`);

    const refused = await runDrill(fixture, COMMAND, { ...people.script, ours: answeredBy("alice", "no") });
    await people.run(blockIn(textOf(refused.ended, "foreign")));
    const carried = await runDrill(fixture, COMMAND, people.script);

    expect(refused.ended.run).toMatchObject({ result: "stopped" });
    expect(carried.ended.run).toMatchObject({ result: "resolved" });
    expect(pathOf(carried.ended).includes("login")).toBe(product === "openbao");
    expect(textOf(carried.ended, "done")).toContain("is revoked (accessor");
    const loud = fixture.slack.messages().filter(({ broadcast }) => broadcast);
    for (const text of [REASON, "Do not enter a key share", "is revoked"]) expect(JSON.stringify(loud)).toContain(text);
    await people.expectRevoked();
    await endDrill(people.fixture, carried, {
      name: "break-glass-root-wrong-share",
      fault: "a stranger's ceremony is open at first; then one share is wrong",
      cluster: "1 node, Shamir 2 of 3",
      begun: BEGUN,
      verified: VERIFIED,
    });
  });

  describe("in other situations", () => {
    it("takes a cancelled ceremony for no token, and then makes one with an OTP", async () => {
      await using fixture = await startDrill({ product, nodes: 3 });
      const people = await gather(fixture, { hasLogin: product === "openbao", otp: true });

      const cancelled = await runDrill(fixture, COMMAND, {
        ...people.script,
        shares: async () => {
          await fixture.cluster.call(await fixture.cluster.activeNode(), "DELETE", `${PATHS[product]}/attempt`);
        },
        got: answeredBy("alice", "no"),
      });
      const carried = await runDrill(fixture, COMMAND, people.script);

      expect(cancelled.ended.run).toMatchObject({ result: "stopped" });
      expect(textOf(cancelled.ended, "unproven")).toContain("This run has no root token");
      expect(carried.ended.run).toMatchObject({ result: "resolved" });
      await people.expectRevoked();
      await endDrill(people.fixture, carried, {
        name: "break-glass-root-cancelled",
        fault: "the first ceremony is cancelled; the second uses an OTP",
        cluster: "3 nodes, Shamir 2 of 3",
        begun: BEGUN,
        verified: VERIFIED,
      });
    });

    it("works when neither people nor sealwatch have a token, and says that it has only their confirmation", async () => {
      await using fixture = await startDrill({ product, nodes: 3 }, NO_TOKEN);
      const { cluster } = fixture;
      const people = await gather(fixture, { hasLogin: false });
      const setting = "  disable_unauthed_generate_root_endpoints = false\n";
      const editAll = async (edit: (text: string) => string) =>
        await rollOut(cluster, async (node) => await editConfig(node, edit));

      const carried = await runDrill(fixture, COMMAND, {
        ...people.script,
        open: async () => await editAll((text) => text.replace(`listener "tcp" {\n`, `$&${setting}`)),
        close: async () => await editAll((text) => text.replace(setting, "")),
        "open withdrawn": async () => await waitUntilSettled(cluster),
        "close withdrawn": async () => await waitUntilSettled(cluster),
      });

      expectUnverified(carried.ended);
      expect(pathOf(carried.ended).includes("close")).toBe(product === "openbao");
      await people.expectRevoked();
      await endDrill(people.fixture, carried, {
        name: "break-glass-root-locked-out",
        fault: "neither people nor sealwatch have a token",
        cluster: "3 nodes, Shamir 2 of 3",
        begun: BEGUN,
        verified: VERIFIED,
      });
    });
  });
});

describe("break-glass-root", () => {
  describeWith(["vault-2", "openssl", "gpg"], "on Vault 2", () => {
    it("sees the revocation when the key holders can log in", async () => {
      await using fixture = await startDrill({ binary: requireBinary("vault-2"), nodes: 1 });
      const people = await gather(fixture, { hasLogin: true });

      const carried = await runDrill(fixture, COMMAND, people.script);

      expect(carried.ended.run).toMatchObject({ result: "resolved" });
      expect(pathOf(carried.ended)).toContain("login");
      await people.expectRevoked();
    });

    it("opens the leader with SIGHUP when no token is left, and sees it closed again", async () => {
      await using fixture = await startDrill({ binary: requireBinary("vault-2"), nodes: 3 }, NO_TOKEN);
      const leader = await fixture.cluster.activeNode();
      const people = await gather(fixture, { hasLogin: false });
      const setting = `enable_unauthenticated_access = ["generate-root"]\n`;
      const change = (edit: (text: string) => string) => async () => {
        await editConfig(leader, edit);
        reload(leader);
      };

      const carried = await runDrill(fixture, COMMAND, {
        ...people.script,
        open: change((text) => setting + text),
        close: change((text) => text.replace(setting, "")),
      });

      expectUnverified(carried.ended);
      const attemptResponse = await fixture.cluster.call(leader, "GET", "sys/generate-root/attempt", undefined, "");
      expect(attemptResponse.statusCode).toBe(403);
      await people.expectRevoked();
    });
  });
});

function expectUnverified(ended: LoadedRun): void {
  expect(ended.run).toMatchObject({ result: "stopped" });
  expect(textOf(ended, "unproven")).toContain("only your word");
  expect(textOf(ended, "unproven")).not.toContain("without a login");
}

type Habits = { readonly hasLogin: boolean; readonly otp?: boolean; readonly wrongShare?: boolean };

/** The starter and two key holders, who run the commands that the runbook prints. */
async function gather(drill: DrillFixture, { hasLogin, otp = false, wrongShare = false }: Habits) {
  const { cluster } = drill;
  const shell = await openShell(drill);
  const rights = `path "${PATHS[cluster.product]}/*" { capabilities = ["read", "update", "delete"] }`;
  const login = hasLogin ? await cluster.createToken(rights) : "";
  const variable = cluster.product === "vault" ? "VAULT_TOKEN" : "BAO_TOKEN";
  const seen = { nonce: "", otp: "", encoded: "", token: "", accessor: "" };
  const attempt = async (line: string, typed?: string) =>
    await shell(`export ${variable}=${seen.token || login}; ${line}`, typed);
  const run = async (line: string, typed?: string): Promise<string> => {
    const { code, printed } = await attempt(line, typed);
    expect({ failed: code === 0 ? "" : /error.*/isu.exec(printed)?.[0] }).toEqual({ failed: "" });
    return printed;
  };
  const script: Script = {
    reason: answeredBy("alice", REASON),
    login: answeredBy("alice", hasLogin ? "yes" : "no"),
    begin: async (moment) => {
      const [make = "", publish = "", begin = ""] = commandsOf(moment);
      const printed = await run(otp ? begin.replace(/ -pgp-key=\S+/u, "") : `${make} && ${publish} && ${begin}`);
      Object.assign(seen, { nonce: field(printed, "nonce"), otp: otp ? field(printed, "OTP") : "" });
    },
    shares: async (moment) => {
      const line = (commandsOf(moment)[0] ?? "").replace("NONCE", seen.nonce);
      const [first, second] = cluster.unsealKeys;
      await run(line, first);
      await seeProgress(moment, "Progress 1/2");
      if (wrongShare) {
        expect((await attempt(line, randomBytes(33).toString("base64"))).printed).toContain("root generation aborted");
        await seeProgress(moment, "Progress 0/2");
        await run(line, first);
      }
      seen.encoded = field(await run(line, second), "encoded.token");
    },
    got: answeredBy("alice", "yes"),
    take: async (moment) => {
      const [decrypt = "", accessor = ""] = commandsOf(moment);
      const decode = otp ? blockIn(briefingOf(moment.loaded.run, "take").help ?? "") : decrypt;
      const pasted = [seen.otp, seen.encoded].join("\n").trim();
      seen.token = await run(`printf '%s\\n' '${pasted}' | { ${decode}; printf %s "$${variable}"; }`);
      seen.accessor = (await run(accessor)).trim();
      await doneBy("alice")(moment);
    },
    accessor: async (moment) => await answeredBy("alice", seen.accessor)(moment),
    work: async (moment) => {
      const body = { policy: `path "*" { capabilities = ["read"] }` };
      const response = await cluster.call(
        await cluster.activeNode(),
        "PUT",
        "sys/policies/acl/admin",
        body,
        seen.token,
      );
      expect(response.statusCode).toBe(204);
      await doneBy("alice")(moment);
    },
    revoke: async (moment) => {
      const [revoke = "", lookUp = "", tidy = ""] = commandsOf(moment);
      await run(revoke);
      expect((await attempt(lookUp)).printed).toContain("permission denied");
      await run(tidy);
    },
    revoke_unseen: async (moment) => {
      await script["revoke"]?.(moment);
      await doneBy("alice")(moment);
    },
    word: answeredBy("alice", "yes"),
  };
  const canaries = () => [login, seen.nonce, seen.otp, seen.encoded, seen.token].filter((each) => each !== "");
  return {
    script,
    run,
    fixture: { ...drill, secrets: () => [...drill.secrets(), ...canaries()] },
    expectRevoked: async (): Promise<void> => {
      const response = await cluster.call(await cluster.activeNode(), "GET", "sys/mounts", undefined, seen.token);
      expect(response.statusCode).toBe(403);
    },
  };
}

/** A value of the table that the CLI prints. */
function field(printed: string, name: string): string {
  return z.string(`no ${name} was printed`).parse(new RegExp(`^${name} {2,}(\\S+)`, "imu").exec(printed)?.[1]);
}

function blockIn(text: string): string {
  return z.string(`no block of code in: ${text}`).parse(/```\n(.+)\n```/u.exec(text)?.[1]);
}

async function seeProgress({ fixture, loaded }: StepContext, text: string): Promise<void> {
  await waitForRun(fixture, loaded.run.id, `shows ${text}`, ({ run }) =>
    JSON.stringify(run.status === "open" ? run.phase : {}).includes(text),
  );
}
