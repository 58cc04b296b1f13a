import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import { parse } from "yaml";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { startAlertmanagerWith } from "../../support/alertmanager.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { alertmanagerTexts, openShell, pagerCommands, startRecorder } from "./add-a-pager.ts";
import { runLine } from "./quick-start-shell.ts";

jest.setTimeout(180_000);

describeWith(["alertmanager", "amtool", "curl"], "the guide's steps for adding a pager", () => {
  it("make a running Alertmanager send the test page with the high-urgency key", async () => {
    await using directory = await temporaryDirectory();
    await using pagerDuty = await startRecorder();
    await using sealwatch = await startRecorder();
    const shell = await openShell(directory.path);
    const folder = join(directory.path, "alertmanager");
    const { written, edited } = await alertmanagerTexts(new URL(sealwatch.address).host);
    await using alertmanager = await startAlertmanagerWith(folder, parse(written));

    await writeFile(join(folder, "pagerduty-routing-key"), "high-urgency\n");
    await writeFile(join(folder, "pagerduty-low-urgency-key"), "low-urgency\n");
    await writeFile(
      join(folder, "alertmanager.yml"),
      `global: { pagerduty_url: "${pagerDuty.address}" }\n${edited.replaceAll("/etc/alertmanager/secrets", folder)}`,
    );
    for (const line of pagerCommands(alertmanager.address)) await runLine(line, shell);

    expect(
      await waitFor("the page", async () => pagerDuty.posted[0], { timeoutMs: 90_000, everyMs: 500 }),
    ).toMatchObject({
      routing_key: "high-urgency",
      event_action: "trigger",
      payload: { severity: "critical", summary: expect.stringMatching(/^Test page/u) },
    });
    expect(sealwatch.posted).toEqual([]);
  });
});
