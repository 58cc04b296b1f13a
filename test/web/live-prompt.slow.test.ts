import { writeFile } from "node:fs/promises";
import { expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { actor } from "../runs/engine/run-specification.ts";
import { describeWith } from "../support/real.ts";
import { flawsOf, openPage, PHONE, startChromium } from "./browser.ts";
import { HAND_OVER, post, startSignInFixture } from "./sign-in-fixture.ts";

const node = "${steps.which.answer}";
const steps = [
  { id: "which", ask: "Which node?", answer: { type: "node" } },
  { id: "wipe", title: `Wipe ${node}`, when: "has(steps.which)", manual: "Wipe it.", remedy: { kind: "wipe", node } },
];

describeWith(["chromium"], "a page that updates itself", () => {
  it("keeps a typed cluster name across a note, but not for another node", async () => {
    await using fixture = await startSignInFixture();
    await using browser = await startChromium();
    await writeFile(`${fixture.directory}/runbooks/hand-over.yaml`, stringify({ ...HAND_OVER, steps }));
    await post(fixture, "/-/reload", {}, fixture.as("bob"));
    const { runs } = fixture.app.core;
    const erin = { runId: "run-1", by: actor("erin") };
    await runs.start({ ...erin, runbook: "hand-over", inputs: { cluster: "prod" }, origin: { surface: "web" } });
    await runs.request({ ...erin, type: "answer", step: "which", value: "vault-1" });
    const { page } = await openPage(browser, fixture.app.address, { ...PHONE, extraHTTPHeaders: fixture.as("bob") });
    await page.goto(`${fixture.app.address}/runs/run-1`);
    const name = page.getByLabel("Type the cluster's name");
    await name.fill("prod");
    expect(await flawsOf(page)).toEqual([]);

    await runs.request({ ...erin, type: "note", text: "Xyzzy" });
    await page.getByText("Xyzzy").first().waitFor();
    expect(await name.inputValue()).toBe("prod");

    await runs.request({ ...erin, type: "change-answer", step: "which" });
    await runs.request({ ...erin, type: "answer", step: "which", value: "vault-2" });
    await page.getByRole("heading", { name: "Wipe vault-2" }).waitFor();
    expect(await name.inputValue()).toBe("");
  }, 120_000);
});
