import { access } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "@jest/globals";
import { redact } from "../../../src/lib/secret.ts";
import { parseDockerfile, type Instruction } from "../package/read-dockerfile.ts";
import { readText } from "./files.ts";
import { root } from "./planted-tree.ts";

const major = (version: string): string => /\d+/u.exec(version)?.[0] ?? version;

describe("the Dockerfile", () => {
  let instructions: readonly Instruction[] = [];
  let manifest: { version: string; license: string; engines: { node: string } };

  const all = (name: string): readonly string[] =>
    instructions.filter((one) => one.name === name).map(({ args }) => args);
  const json = (name: string): unknown => JSON.parse(all(name).at(-1) ?? "null");
  /** What is copied from the repository, not from another stage. */
  const sources = (): readonly string[] =>
    all("COPY")
      .filter((args) => !args.startsWith("--from"))
      .flatMap((args) => args.split(/\s+/u).slice(0, -1));

  beforeAll(async () => {
    instructions = parseDockerfile((await readText("Dockerfile")) ?? "");
    manifest = JSON.parse((await readText("package.json")) ?? "") as typeof manifest;
  });

  it("was understood line by line", () => {
    expect(instructions.map(({ name }) => name).filter((name) => name === "FROM")).toHaveLength(3);
  });

  it("runs the Node that the package requires", () => {
    const images = new Set(all("FROM").map((image) => image.split(" ")[0]));

    expect([...images]).toEqual([`node:${major(manifest.engines.node)}-slim`]);
  });

  it("copies only what is there, and what .dockerignore lets through", async () => {
    const ignored = ((await readText(".dockerignore")) ?? "").split("\n").filter((line) => line !== "");

    expect(ignored[0]).toBe("*");
    expect(new Set(sources())).toEqual(new Set(ignored.slice(1).map((line) => line.replace("!", ""))));
    for (const source of sources()) await access(join(root, source));
  });

  it("installs what the lock file says, and nothing for development", () => {
    expect(all("RUN").findLast((run) => run.includes("npm"))).toMatch(/^npm ci --omit=dev --ignore-scripts/u);
  });

  it("runs as a user who is not root, by number, in the image that runs", () => {
    const user = instructions.findLastIndex(({ name }) => name === "USER");

    expect(instructions[user]?.args).toMatch(/^[1-9]\d*:0$/u);
    expect(user).toBeGreaterThan(instructions.findLastIndex(({ name }) => name === "FROM"));
  });

  it("starts the program that is there, and serves by default", async () => {
    expect(json("ENTRYPOINT")).toEqual(["node", "/app/dist/main.js"]);
    expect(json("CMD")).toEqual(["serve", "--config", "/etc/sealwatch/config.yaml"]);
  });

  it("has the command `sealwatch`, which finds the configuration that is served", async () => {
    const { target = "", link = "" } =
      /chmod 755 dist\/sealwatch[.]cjs && ln -s \/app\/(?<target>\S+) (?<link>\S+)/u.exec(all("RUN").join("\n"))
        ?.groups ?? {};

    expect([target, link]).toEqual(["dist/sealwatch.cjs", "/usr/local/bin/sealwatch"]);
    expect(await readText(target.replace("dist", "src"))).toMatch(/^#!\/usr\/bin\/env node\n/u);
    expect(all("ENV")).toContain(`SEALWATCH_CONFIG=${(json("CMD") as string[])[2]}`);
  });

  it("has a health check", () => {
    expect(all("HEALTHCHECK")[0]).toContain("dist/healthcheck.js");
  });

  it("is labelled with the name, the version and the licence of the package, and the commit that it is given", () => {
    const labels = { title: "sealwatch", version: manifest.version, licenses: manifest.license, revision: "$REVISION" };

    for (const [name, value] of Object.entries(labels))
      expect(all("LABEL")).toContain(`org.opencontainers.image.${name}="${value}"`);
  });

  it("holds no secret, and takes none as a variable, which its layers would keep", () => {
    const texts = instructions.map(({ args }) => args);

    expect(texts.map((text) => redact(text))).toEqual(texts);
    expect([...all("ARG"), ...all("ENV")].filter((line) => /token|secret|passw|credential|_key/iu.test(line))).toEqual(
      [],
    );
  });

  it("fetches nothing but packages", () => {
    expect(all("ADD")).toEqual([]);
    expect(all("RUN").join("\n")).not.toMatch(/curl|wget|apt-get/u);
  });
});
