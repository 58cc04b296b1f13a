import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { packageRoot } from "../../src/lib/package/files.ts";
import { alertCard } from "../../src/slack/render/alert-card.ts";
import { clean, code, codeBlock, escape } from "../../src/slack/render/mrkdwn.ts";
import { renameCommand } from "../../src/slack/render/rename-command.ts";
import { headerText } from "../../src/slack/render/runbook-text.ts";
import { startSlackFiles } from "../cli/slack-files.ts";
import { openBotFixture, textOf } from "./fixture.ts";
import { ALERT, alertGroup } from "./timeline.ts";

const command = "/bao";
const sent = (text: string): string => clean(renameCommand({ text }, command)).text;

describe("slack.command", () => {
  it.each([command, "/anything"])("is in the reply to %s, and on Home", async (typed) => {
    await using fixture = await openBotFixture();
    await fixture.restart({ config: { ...fixture.options.config, command } });
    const { slack } = fixture;
    await slack.as("U0BOB").slash(typed, "help");
    expect(textOf(await slack.waitForEphemeral("U0BOB", ({ text }) => text.includes("can do")))).toContain(
      "`/bao status",
    );
    await slack.as("U0BOB").openHome();
    expect(JSON.stringify(await slack.waitForHome("U0BOB", () => true))).toContain("`/bao help`");
    expect(JSON.stringify(slack.payloads())).not.toContain("/vault");
  });

  it.each(["manifest", "check"])("is in the output of slack %s", async (subcommand) => {
    await using files = await startSlackFiles({ slack: { command } });
    const { out } = await files.run(subcommand);
    expect(out.match(/\/(?:bao|vault)\b/gu)).toEqual([command]);
  });

  it("is in the texts of runbooks and alerts", () => {
    const description = "Type `/vault status`.";
    const group = alertGroup("firing", { alerts: [{ ...ALERT, annotations: { summary: "Behind", description } }] });
    const card = alertCard({ group, id: "a", runbook: { id: "diagnose", title: "Check" }, runs: [], externalUrl: "" });
    expect(textOf(renameCommand(card, command))).toContain("Type `/bao status`.");
    expect(sent(headerText(description))).toBe("Type `/bao status`.");
  });

  it("leaves paths, shell commands and what people wrote as they are", () => {
    for (const text of [code("/vault"), code("/vault/data"), code("/bin/vault status"), codeBlock("x=`/vault status`")])
      expect(sent(text)).not.toContain(command);
    for (const text of ["I typed `/vault status`", "/vault runs out of space"]) expect(sent(escape(text))).toBe(text);
  });

  it("finds every shipped mention, because each is inline code", () => {
    const files = globSync(["src/**/*.ts", "runbooks/**/*.yaml", "alerts/*.rules.yaml"], {
      cwd: packageRoot,
      exclude: ["src/demo/**"],
    });
    const bare = files.filter((file) => /[\s"'(>]\/vault [a-z$]/u.test(readFileSync(join(packageRoot, file), "utf8")));
    expect(files).toContain("alerts/slack.rules.yaml");
    expect(bare).toEqual([]);
  });
});
