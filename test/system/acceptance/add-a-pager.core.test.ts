import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { parse } from "yaml";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { alertmanagerTexts, openShell, pagerCommands, startRecorder } from "./add-a-pager.ts";
import { runLine } from "./quick-start-shell.ts";

type Receiver = { readonly name: string };
type PostedAlert = Readonly<Record<"labels" | "annotations", Readonly<Record<string, string>>>>;

const pagersOf = (yaml: string): readonly Receiver[] =>
  (parse(yaml) as { receivers: readonly Receiver[] }).receivers.filter(({ name }) => name !== "sealwatch");

describeWith(["amtool"], "the guide's steps for adding a pager", () => {
  it("give the file from init the receivers of the example", async () => {
    const { edited } = await alertmanagerTexts("127.0.0.1:9410");

    expect(pagersOf(edited)).toEqual(pagersOf(await readFile("alerts/alertmanager.example.yaml", "utf8")));
  });

  it("give a file that amtool accepts, and that routes Vault's alerts and the test page to the pager", async () => {
    await using directory = await temporaryDirectory();
    await using api = await startRecorder();
    const shell = await openShell(directory.path);
    const { edited } = await alertmanagerTexts("127.0.0.1:9410");
    await writeFile(join(directory.path, "alertmanager/alertmanager.yml"), edited);
    const [check = "", route = "", , page = ""] = pagerCommands(api.address);

    expect(await runLine(check, shell)).toContain("SUCCESS");
    expect(await runLine(route, shell)).toMatch(/^sealwatch,pager$/mu);

    await runLine(page, shell);
    const [[{ labels, annotations }]] = api.posted as [[PostedAlert]];
    // The receivers make the page's text from this annotation.
    expect(annotations["summary"]).toMatch(/^\w/u);
    const matchers = Object.entries(labels).map(([name, value]) => `${name}=${value}`);
    const routeOfPage = `amtool config routes test --config.file=alertmanager/alertmanager.yml ${matchers.join(" ")}`;
    expect(await runLine(routeOfPage, shell)).toMatch(/^pager$/mu);
  });
});
