import { afterAll, beforeAll, expect, it, jest } from "@jest/globals";
import { startAlertmanager } from "../../support/alertmanager.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { call } from "../captured-io.ts";
import { startClusterFiles, type ClusterFiles } from "../cluster-files.ts";

jest.setTimeout(60_000);

describeWith(["alertmanager"], "sealwatch silence", () => {
  const stack = new AsyncDisposableStack();
  let files: ClusterFiles;
  let url: string;
  beforeAll(async () => {
    const { path: directory } = stack.use(await temporaryDirectory());
    url = stack.use(await startAlertmanager({ directory, webhookUrl: "http://127.0.0.1:1/", groupBy: [] })).address;
    files = stack.use(await startClusterFiles({ alertmanager: { token: { env: "WEBHOOK" }, api: { urls: [url] } } }));
  });
  afterAll(async () => await stack.disposeAsync());

  const silence = async (...args: string[]) =>
    await call(["silence", ...args, "--config", files.config], { WEBHOOK: "canary-webhook-token-0001" });

  it("makes, lists and removes a silence", async () => {
    const made = await silence(
      "add",
      "prod",
      "--node=vault-1",
      "--alert=VaultNodeSealed",
      "--reason=new disk",
      "--json",
    );

    expect((await silence("list")).out).toMatch(
      /alertname="VaultNodeSealed" vault_cluster="prod" vault_node="vault-1".*alice.*new disk/u,
    );
    expect(await silence("remove", JSON.parse(made.out).id)).toMatchObject({ code: 0 });
    expect((await silence("list", "--json")).out).toBe("[]");
  });

  it.each([
    [["prd", "--reason=x"], 'did you mean "prod"'],
    [["prod", "--node=vault-9", "--reason=x"], 'no node "vault-9"'],
    [["prod", "--for=30d", "--reason=x"], "maxSilence"],
    [["prod", "--reason= "], "say why"],
  ])("refuses %j", async (args, why) => {
    expect(await silence("add", ...args)).toMatchObject({ code: 2, err: expect.stringContaining(why) });
  });

  it("shows and removes the silences of a cluster that was left out for its errors", async () => {
    const { id } = JSON.parse((await silence("add", "prod", "--reason=old disk", "--json")).out) as { id: string };
    await using broken = await startClusterFiles({
      clusters: [
        { name: "staging", nodes: [{ name: "vault-0", address: "http://127.0.0.1:1" }] },
        { name: "prod", nodes: "none" },
      ],
      alertmanager: { token: { env: "WEBHOOK" }, api: { urls: [url] } },
    });
    const env = { WEBHOOK: "canary-webhook-token-0001" };

    expect((await call(["silence", "list", "--config", broken.config], env)).out).toContain("old disk");
    expect(await call(["silence", "remove", id, "--config", broken.config], env)).toMatchObject({ code: 0 });
  });

  it("neither shows nor removes another team's silence", async () => {
    const [startsAt, endsAt] = [new Date(), new Date(Date.now() + 3_600_000)];
    const matchers = [{ name: "team", value: "web", isRegex: false }];
    const body = JSON.stringify({ matchers, startsAt, endsAt, createdBy: "web", comment: "theirs" });
    const init = { method: "POST", body, headers: { "Content-Type": "application/json" } };
    const { silenceID } = (await (await fetch(`${url}/api/v2/silences`, init)).json()) as { silenceID: string };

    expect((await silence("list")).out).not.toContain("theirs");
    expect(await silence("remove", silenceID)).toMatchObject({ code: 2 });
  });
});
