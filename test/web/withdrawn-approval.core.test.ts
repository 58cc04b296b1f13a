import { readFile, writeFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { parse, stringify } from "yaml";
import { waitFor } from "../../src/demo/wait-for.ts";
import { gateOf, HAND_OVER, pageAt, post, startSignInFixture, startToGate } from "./sign-in-fixture.ts";

it("makes no call with the approval of a person whom a reload has removed since", async () => {
  const people = ["alice", "bob", "carol", "dave"].map((name) => ({ name, oidc: name, role: "approver" }));
  await using fixture = await startSignInFixture({ access: { people } });
  const [leader, down] = HAND_OVER.steps;
  const steps = [leader, { ...down, gate: { approvals: 2 } }];
  await writeFile(`${fixture.directory}/runbooks/hand-over.yaml`, stringify({ ...HAND_OVER, steps }));
  const reload = async () =>
    expect(await (await post(fixture, "/-/reload", {}, fixture.as("alice"))).text()).toBe("reloaded\n");
  await reload();
  const { runId, path, approval } = await startToGate(fixture);
  await post(fixture, path, approval, fixture.as("carol"));

  const config = parse(await readFile(fixture.configFile, "utf8"));
  await writeFile(
    fixture.configFile,
    stringify({ ...config, access: { people: people.filter(({ name }) => name !== "carol") } }),
  );
  await reload();
  await post(fixture, path, approval, fixture.as("bob"));

  await waitFor("a new gate", async () => {
    const gate = gateOf(await fixture.app.core.runs.get(runId));
    return gate?.id === approval.gateId ? undefined : gate;
  });
  expect(await pageAt(fixture, path, fixture.as("dave"))).toMatch(/no longer counts:[^]*carol has no role/u);
});
