import { writeFile } from "node:fs/promises";
import { expect, it, jest } from "@jest/globals";
import { main } from "../../../src/cli/main.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { newPersonalToken } from "../../../src/people/identity/personal-tokens.ts";
import { gateOf, startSignInFixture, startToGate } from "../../web/sign-in-fixture.ts";
import { call, captureIo } from "../captured-io.ts";

jest.setTimeout(120_000);

it("prints a command for the approver that reaches the server, and lacks the starter's token file", async () => {
  const tokens = { ALICE: newPersonalToken().reveal(), BOB: newPersonalToken().reveal() };
  const people = [
    { name: "alice", role: "approver", oidc: "alice", token: { env: "ALICE" } },
    { name: "bob", role: "approver", oidc: "bob", token: { env: "BOB" } },
  ];
  await using fixture = await startSignInFixture({ access: { people } }, [], tokens);
  const [alice, bob] = [`${fixture.directory}/alice.token`, `${fixture.directory}/bob.token`];
  await Promise.all([writeFile(alice, tokens.ALICE), writeFile(bob, tokens.BOB)]);
  const { runId } = await startToGate(fixture);

  const { io, out } = captureIo();
  const stop = new AbortController();
  const args = ["follow", runId, "--server", fixture.app.address, "--id-token-file", alice];
  const following = main(args, { io, env: {}, signal: stop.signal });
  const printed = await waitFor("the gate", async () => /^ +sealwatch (approve .*)$/mu.exec(out.join("\n"))?.[1]);
  stop.abort();
  await following;

  expect(await call(printed.split(" "), { SEALWATCH_ID_TOKEN_FILE: bob })).toMatchObject({ code: 0 });
  expect(gateOf(await fixture.app.core.runs.get(runId))).toBeUndefined();
});
