import { readdirSync } from "node:fs";
import { describe, expect, it } from "@jest/globals";
import { lintRunbook, rules } from "../../src/runbook/lint.ts";
import type { Rule } from "../../src/runbook/rules/rule.ts";
import { textLike } from "../support/text-matchers.ts";
import { parseRunbook } from "../support/parse-runbook.ts";
import { declarations } from "./declarations.ts";
import { findingsIn, findingsOf, fixtures, readFixture } from "./fixtures.ts";
import { invalidRunbooks } from "./invalid-runbooks.ts";

describe("the linter", () => {
  it.each(fixtures.filter((name) => name.startsWith("valid-")))("finds nothing in %s", (name) => {
    expect(findingsOf(name)).toEqual([]);
  });

  it.each(invalidRunbooks)("says everything that is wrong with $name", ({ name, findings }) => {
    expect(findingsOf(name)).toEqual(findings.map(textLike));
  });

  it("has a file for every row and a row for every file", () => {
    const files = fixtures.filter((name) => name.startsWith("invalid-"));
    expect(invalidRunbooks.map(({ name }) => name).sort()).toEqual(files);
  });

  it("has more than sixty runbooks with exactly one mistake", () => {
    expect(invalidRunbooks.filter(({ findings }) => findings.length === 1).length).toBeGreaterThan(60);
  });

  it("has a broken runbook for every rule", () => {
    const reported = invalidRunbooks.flatMap(({ findings }) => findings).join("\n");
    expect(rules.map(({ name }) => name).filter((name) => !reported.includes(`(${name})`))).toEqual([]);
  });

  it("says nothing about groups when no configuration is known", () => {
    const parsing = parseRunbook("f", readFixture("invalid-unknown-group"));
    expect(parsing.ok && lintRunbook(parsing.parsed, declarations)).toEqual([]);
  });

  it("knows no runbook beside one that stands alone", () => {
    const parsing = parseRunbook("f", readFixture("valid-deep-three"));
    expect(parsing.ok && lintRunbook(parsing.parsed, declarations).map(({ message }) => message)).toEqual([
      'there is no runbook "valid-deep-four" beside this one',
    ]);
  });
});

const HEADER =
  "id: x\ntitle: t\nmeaning: m\nimpact: i\nverify: v\nescalate: e\ninputs:\n  cluster: { type: cluster }\n";
const positions = (text: string) => findingsIn(`${HEADER}${text}`).map((found) => found.replace(/:.*\(/u, " ("));

describe("a runbook with a mistake of form", () => {
  it("has the mistakes of its other steps reported in the same pass", () => {
    const text = `steps:
  - { id: a, tilte: A, check: vault.nothing }
  - { id: b, do: vault.nonsense }
  - id: each
    forEach: "[1]"
    steps:
      - { id: c, chek: vault.seal-status }
      - { id: d, say: "\${inputs.clustr}" }
`;
    expect(positions(text)).toEqual([
      "10 (unknown-key)",
      "10 (unknown-action)",
      "11 (unknown-action)",
      "15 (invalid-value)",
      "16 (expression-type)",
    ]);
  });

  it("gets no findings that only follow from that mistake", () => {
    const text = `  node: { type: nod }
steps:
  - { id: a, check: vault.seal-status, wiht: { node: x } }
  - { id: b, chek: vault.seal-status }
  - { id: c, say: "\${inputs.node} \${steps.b.sealed}" }
`;
    expect(positions(text)).toEqual(["9 (invalid-value)", "11 (unknown-key)", "12 (invalid-value)"]);
  });

  it("has other mistakes reported, also when their messages happen to have the name of the broken step", () => {
    const text = `steps:
  - { id: a, check: vault.seal-status, with: { node: x }, expct: result.sealed }
  - { id: b, say: "\${steps.nowhere.known}" }
  - { id: c, ask: Paste the root token, answer: { type: string }, titel: Token }
`;
    expect(positions(text)).toEqual([
      "10 (unknown-key)",
      "11 (use-before-exists)",
      "12 (secret-input)",
      "12 (unknown-key)",
    ]);
  });
});

describe("an input", () => {
  const described = (description: string, type = "type: string") =>
    positions(`  x: { ${type}, description: "${description}" }\nsteps: [{ id: a, say: a }]\n`);

  it.each([
    "Name of the password policy",
    "Name of the role that hands out the credentials",
    "Prefix whose credentials must go",
    "Ticket for the token rotation",
    "Path to the file with the private key",
    "Why was the root token made?",
    "How many key shares are lost",
    "Its accessor, not the token",
    "Type the name of the team that owns the token",
    "Credential type",
    "Secret ID accessor",
    "Token display name",
    "Which database needs new credentials?",
    "Credentials issued since then stay valid. Type the name of the cluster",
    "Which deployment receives the secret id?",
    "The token was leaked. What is the incident number?",
    "Which token was leaked? Give its accessor",
    "Do not paste a token here. Which team is affected?",
    "Don't enter a password: give the user name",
  ])("may mention a secret: %s", (description) => {
    expect(described(description)).toEqual([]);
  });

  it.each([
    "The root token of the cluster",
    "To go on paste the root token",
    "For the repair we need an unseal key",
    "Name of the user and their password",
    "Name of the role. Then the secret id",
    "One of the key shares",
    "The value of the API key",
    "The password that the policy demands",
    "What is your key share?",
    "Name of the password policy, and the password",
    "Type in the password",
    "Fill in the root token",
    "Reply with your unseal key",
    "For the rotation we require the admin password",
    "A copy of the root token",
    "Do not wait, paste the token",
    "The token was leaked. Enter it here",
    "Which of the key shares is yours?",
    "Which role is it? Give the secret id",
  ])("may not ask for one: %s", (description) => {
    expect(described(description)).toEqual(["9 (secret-input)"]);
  });

  it("holds no secret when it is a number with bounds, unless they leave room for a one-time code", () => {
    expect(described("Key shares", "type: int, min: 0, max: 10")).toEqual([]);
    expect(described("Credentials", "type: int, min: 0")).toEqual([]);
    expect(described("One-time codes", "type: int, max: 10")).toEqual([]);
    expect(described("The one-time code", "type: int, min: 0, max: 999999")).toEqual(["9 (secret-input)"]);
  });
});

describe("the list of rules", () => {
  it("has every rule of the folder, once", async () => {
    const folder = new URL("../../src/runbook/rules/", import.meta.url);
    const files = await Promise.all(
      readdirSync(folder).map(async (file) => (await import(new URL(file, folder).pathname)) as object),
    );
    const defined = files
      .flatMap((file) => Object.values(file) as Rule[])
      .filter((each) => Object.hasOwn(each, "check"));
    expect(rules.map(({ name }) => name)).toEqual([...new Set(defined.map(({ name }) => name))].sort());
  });

  it("explains each rule in a sentence", () => {
    expect(rules.filter(({ summary }) => !/^.{20,}\.$/u.test(summary))).toEqual([]);
  });
});
