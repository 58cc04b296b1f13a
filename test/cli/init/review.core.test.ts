import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { describe, expect, it, jest } from "@jest/globals";
import { parse } from "yaml";
import { requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { call } from "../captured-io.ts";
import { startInitFixture, TWO } from "./init-fixture.ts";

jest.setTimeout(120_000);

const SLACK = ["--slack-channel", "C0VAULT", "--approver", "alice=U01,bob=U02"];

async function written(args: readonly string[]) {
  await using fixture = await startInitFixture();
  const { code, err } = await fixture.init(args);
  if (code !== 0) throw new Error(err);
  const files = await fixture.files();
  return { files, page: files["REVIEW.md"] ?? "" };
}

const sectionOf = (page: string, title: string): string =>
  page.split(/^## /mu).find((section) => section.startsWith(title)) ?? "";
const codeIn = (text: string): string[] => [...text.matchAll(/`([^`]+)`/gu)].map(([, span]) => span);
const alertsIn = (text: string): string[] => codeIn(text).filter((span) => /^(?:Vault|Sealwatch)[A-Z]\w+$/u.test(span));

/** The policies that the script writes, without the rules for child namespaces. */
function policiesOf(script: string) {
  return [...script.matchAll(/^\w+ policy write (\S+) - <<'EOF'\n(.*?)^EOF$/gmsu)].map(([, name, text]) => ({
    name,
    rules: [...text.matchAll(/^path "([^+].*?)" \{ capabilities = (.*) \}$/gmu)].map(([, path, held]) => ({
      path,
      capabilities: JSON.parse(held) as string[],
    })),
  }));
}

describe("the review page", () => {
  it("has a line for each page of the written rules, and names every other alert once", async () => {
    const { files, page } = await written(TWO);
    const rules = parse(files["prometheus/sealwatch.rules.yaml"]).groups.flatMap((group) =>
      group.rules.filter((rule) => "alert" in rule),
    );
    const named = (isPage: boolean) =>
      rules.flatMap(({ alert, labels }) => ((labels.severity === "critical") === isPage ? alert : [])).sort();

    const rows = sectionOf(page, "What pages").match(/^\| `.*/gmu) ?? [];
    expect(rows.map((row) => alertsIn(row)[0])).toEqual(named(true));
    expect(alertsIn(sectionOf(page, "What only opens a ticket")).sort()).toEqual(named(false));
    expect(page).not.toContain("{{");
    expect(codeIn(sectionOf(page, "What pages").split("|")[0])).toEqual(["pager", "pager"]);
  });

  it("accounts for every rule of every policy in the script", async () => {
    const { files, page } = await written(TWO);
    const [operator, ...minted] = policiesOf(files["vault-setup.sh"]);
    const read = minted.pop();
    const [reading, changing] = ["read", "change"].map((verb) => sectionOf(page, `What sealwatch can ${verb}`));

    const starts = codeIn((reading.match(/^\|.*/gmu) ?? []).join("\n"));
    expect(read.rules.filter(({ path }) => !starts.some((start) => path.startsWith(start)))).toEqual([]);
    expect(starts.filter((start) => !read.rules.some(({ path }) => path.startsWith(start)))).toEqual([]);
    expect(reading).not.toContain("| Others |");
    expect(codeIn(changing)).toContain(operator.name);
    expect(changing.match(/^\|.*`/gmu)).toHaveLength(minted.length);
    for (const { name, rules } of minted) {
      const row = changing.split("\n").find((line) => line.includes(`\`${name}\``));
      for (const { path, capabilities } of rules) expect(row).toContain(`${capabilities.join(", ")} \`${path}\``);
    }
  });

  it("stays short, and holds no secret", async () => {
    const { files, page } = await written([...SLACK, "--alertmanager", "http://127.0.0.1:9093"]);

    expect(page.split("\n").length).toBeLessThan(130);
    expect(page.match(/\S*\p{L}\S*/gu)?.length).toBeLessThan(1600);
    for (const [path, text] of Object.entries(files))
      if (path.startsWith("secrets/") && text !== "") expect(page).not.toContain(text.trim());
  });

  it.each([[[]], [["--no-direct-messages"]]])("agrees with the Slack app and the configuration: %j", async (more) => {
    const { files, page } = await written([...SLACK, ...more]);
    const { features, oauth_config: auth } = parse(files["slack-manifest.yaml"]);
    const slack = sectionOf(page, "What goes to Slack");
    const isOff = more.length > 0;

    expect(codeIn(slack.trim().split("\n").at(-1))).toEqual(auth.scopes.bot);
    expect(codeIn(slack)).toContain("C0VAULT");
    expect(slack.includes("Direct messages are off")).toBe(isOff);
    expect(features.app_home.messages_tab_enabled).toBe(!isOff);
    expect(parse(files["sealwatch.yaml"]).slack.directMessages).toBe(isOff ? false : undefined);
  });

  it("keeps a person's name as text", async () => {
    const { page } = await written(["--approver", "a`<b>|[c](d)"]);

    expect(page.replaceAll(/`[^`]*`/gu, "")).not.toContain("<b>");
  });
});

describe("init --watch-only", () => {
  const UPDATES = [
    "auth/token/lookup-accessor",
    "auth/token/renew-self",
    "auth/token/revoke-self",
    "sys/capabilities-self",
    "sys/leases/lookup",
  ];

  it("writes one policy that changes nothing, also when it is printed again", async () => {
    await using fixture = await startInitFixture();
    await fixture.init([...TWO, "--watch-only"]);
    const files = await fixture.files();
    const again = await call(["policy", "approle-auth", "--config", join(fixture.out, "sealwatch.yaml")]);

    for (const script of [files["vault-setup.sh"], again.out]) {
      expect(policiesOf(script).map(({ name }) => name)).toEqual(["sealwatch"]);
      const writing = script.match(/^path .*"(?:create|update|patch|delete)".*/gmu) ?? [];
      expect(writing).toEqual(UPDATES.map((path) => `path "${path}" { capabilities = ["update"] }`));
      expect(script).toContain("token_no_default_policy=true");
      expect(script).not.toMatch(/(?:policy write |token_policies=\S*)sealwatch-operator|raft\/snapshot/u);
    }
    expect(codeIn(sectionOf(files["REVIEW.md"], "What sealwatch can read"))).toEqual(expect.arrayContaining(UPDATES));
    expect(codeIn(sectionOf(files["REVIEW.md"], "What sealwatch can change"))).toEqual([]);
  });

  it.each([
    "operatorToken: { env: HOME }",
    "operator: { auth: { method: kubernetes, role: operator } }",
    "kubernetes: { namespace: vault, statefulSet: vault }",
  ])("is not undone by adding %s", async (line) => {
    await using fixture = await startInitFixture();
    await fixture.init([...TWO, "--watch-only"]);
    const text = (await fixture.files())["sealwatch.yaml"].replace("readOnly: true", `readOnly: true\n    ${line}`);
    await writeFile(join(fixture.out, "sealwatch.yaml"), text);

    await expect(fixture.config()).rejects.toThrow("has `readOnly`");
  });
});

describeWith(["amtool"], "the review page of an existing Alertmanager", () => {
  const OWN = `
route:
  receiver: pagerduty
  routes:
    - matchers: ['{severity=warning, alertname=~"VaultBackup.+"}']
      receiver: storage
    - match: { severity: info }
      receiver: nobody
    - matchers: [severity=critical, alertname = SealwatchDown]
      receiver: storage
      continue: yes
    - { match_re: { severity: critical|warning }, receiver: pagerduty }
receivers:
  - { name: pagerduty, webhook_configs: [{ url: "http://pager.example" }] }
  - { name: storage, webhook_configs: [{ url: "http://storage.example" }] }
  - name: nobody
`;

  it("names the receivers that Alertmanager chooses, and warns that tickets would page", async () => {
    await using fixture = await startInitFixture();
    await writeFile(join(fixture.home, "own.yml"), OWN);
    await fixture.init([...TWO, "--alertmanager-config", join(fixture.home, "own.yml")]);
    const files = await fixture.files();
    const rules = parse(files["prometheus/sealwatch.rules.yaml"]).groups.flatMap((group) =>
      group.rules.filter((rule) => "alert" in rule),
    );
    const file = `--config.file=${join(fixture.out, "alertmanager/alertmanager.yml")}`;

    for (const [name, title] of [
      ["VaultNodeSealed", "What pages"],
      ["SealwatchDown", "What pages"],
      ["VaultBackupStale", "What only"],
      ["VaultLeasesMany", "What only"],
    ]) {
      const { labels } = rules.find(({ alert }) => alert === name);
      const given = Object.entries({ ...labels, alertname: name, vault_cluster: "prod" }).map((pair) => pair.join("="));
      const { stdout } = await promisify(execFile)(requireBinary("amtool"), [
        "config",
        "routes",
        "test",
        file,
        ...given,
      ]);
      const sentences = sectionOf(files["REVIEW.md"], title).split("\n")[2].split(". ");
      const said = sentences.find((sentence) => sentence.includes(name)) ?? sentences[0];
      const expected = stdout
        .trim()
        .split(",")
        .filter((receiver) => receiver !== "sealwatch");
      expect([name, codeIn(said.split(" to ")[1])]).toEqual([name, expected]);
    }
    expect(files["REVIEW.md"]).toContain("`pagerduty` also gets the pages");
    expect(files["REVIEW.md"].match(/`\w+`(?= notifies no one)/gu)).toEqual(["`nobody`"]);
  });
});
