/* Runs .ci/publish with the real skopeo, helm and gh. The image is one small file: the whole-cluster test publishes the real one. */
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { appendFile, mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { afterEach, beforeEach, expect, it, jest } from "@jest/globals";
import { stringify } from "yaml";
import { packageRoot, packageVersion } from "../../../src/lib/package/files.ts";
import { requireBinary } from "../../support/binaries.ts";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { cluster } from "../helm/render.ts";
import { startReleaseTarget, type ReleaseTarget } from "./release-target.ts";

const VERSION = packageVersion();
const CLIENTS = ["skopeo", "helm", "gh"] as const;
const CHART_FILE = `sealwatch-chart-${VERSION}.tgz`;
const TARBALL = `sealwatch-${VERSION}.tgz`;
const OTHER_FILES = [TARBALL, `sealwatch-${VERSION}.cdx.json`, `sealwatch-image-${VERSION}.cdx.json`];
const IMAGE_FILE = `sealwatch-image-${VERSION}.tar.gz`;

const sha256 = (content: Buffer | string): string => createHash("sha256").update(content).digest("hex");

jest.setTimeout(120_000);

describeWith(["docker-registry", "openssl", ...CLIENTS], "publishing a release", () => {
  let resources: AsyncDisposableStack;
  let target: ReleaseTarget;
  let [work, image, chart] = ["", "", ""];

  async function attempt(line: string, more = {}): Promise<{ readonly code: number; readonly output: string }> {
    const PATH = [join(work, "bin"), process.env["PATH"]].join(delimiter);
    const env = { ...target.env, PATH, HOME: join(work, "home"), TMPDIR: join(work, "tmp"), ...more };
    return await new Promise((resolve) => {
      execFile("bash", ["-ec", line], { cwd: work, env }, (error, stdout, stderr) =>
        resolve(error === null ? { code: 0, output: stdout } : { code: Number(error.code), output: stdout + stderr }),
      );
    });
  }

  async function run(line: string): Promise<string> {
    const { code, output } = await attempt(line);
    if (code !== 0) throw new Error(`${line}: ${output}`);
    return output;
  }

  /** Leaves in `built` what .ci/release would. Each `content` gives the image another digest. */
  async function build(content: string): Promise<void> {
    await writeFile(join(work, "content"), content);
    await run(`rm -rf built && mkdir built && tar -cf layer.tar content
      helm package ${packageRoot}/helm/sealwatch && mv ${TARBALL} built/${CHART_FILE}`);
    const rootfs = { type: "layers", diff_ids: [`sha256:${sha256(await readFile(join(work, "layer.tar")))}`] };
    await writeFile(join(work, "config.json"), JSON.stringify({ architecture: "amd64", os: "linux", rootfs }));
    await writeFile(join(work, "manifest.json"), JSON.stringify([{ Config: "config.json", Layers: ["layer.tar"] }]));
    for (const file of OTHER_FILES) await writeFile(join(work, "built", file), `${file} of ${content}`);
    await run(`tar -czf built/${IMAGE_FILE} manifest.json config.json layer.tar
      cd built && sha256sum sealwatch-* >SHA256SUMS`);
  }

  const PUBLISH = `${packageRoot}/.ci/publish built`;
  const inspect = (name: string): string => `skopeo inspect --raw --authfile ${target.loginFile} docker://${name}`;
  const pinnedImage = async (): Promise<string> =>
    `${image}:${VERSION}@sha256:${sha256(await run(inspect(`${image}:${VERSION}`)))}`;
  const fromRegistry = (): string => `${chart} --version ${VERSION} --registry-config ${target.loginFile}`;

  /** The images of the pods that the registry's chart renders with these values of `image`. */
  async function imagesWith(values: object): Promise<readonly string[]> {
    await writeFile(join(work, "values.yaml"), stringify({ image: values, config: { clusters: [cluster()] } }));
    const text = await run(`helm template sealwatch ${fromRegistry()} --values values.yaml`);
    return [...new Set(text.match(/(?<= image: ")[^"]+/gu))];
  }

  /** One release is published, and its notes, its files and the registry all agree. */
  async function expectCompleteRelease(): Promise<void> {
    const published = target.github.releases.filter(({ draft }) => !draft);
    expect(published).toMatchObject([{ tag_name: `v${VERSION}`, body: expect.stringContaining(await pinnedImage()) }]);
    expect(await imagesWith({})).toEqual([await pinnedImage()]);

    const { SHA256SUMS, ...files } = Object.fromEntries(published[0]?.assets ?? []);
    const sums = Object.entries(files).map(([name, content]) => `${sha256(content)}  ${name}`);
    expect(Object.keys(files).toSorted()).toEqual([...OTHER_FILES, CHART_FILE, IMAGE_FILE].toSorted());
    expect(String(SHA256SUMS).trim().split("\n").toSorted()).toEqual(sums.toSorted());
    expect(files[TARBALL]).toEqual(await readFile(join(work, "built", TARBALL)));
    await run(`helm pull ${fromRegistry()}`);
    expect(sha256(files[CHART_FILE] ?? "")).toBe(sha256(await readFile(join(work, TARBALL))));
  }

  async function expectRefusal(reason: RegExp, more = {}): Promise<void> {
    expect(await attempt(PUBLISH, more)).toEqual({ code: 1, output: expect.stringMatching(reason) });
    expect(target.github.releases).toEqual([]);
    expect((await attempt(inspect(`${image}:${VERSION}`))).output).toContain("manifest unknown");
  }

  beforeEach(async () => {
    resources = new AsyncDisposableStack();
    work = resources.use(await temporaryDirectory()).path;
    target = resources.use(await startReleaseTarget());
    image = `${target.registry}/example-owner/example-name`;
    chart = `oci://${image}/charts/sealwatch`;
    for (const folder of ["bin", "home", "tmp"]) await mkdir(join(work, folder));
    for (const tool of CLIENTS) {
      const recorder = `#!/bin/sh\necho ${tool} "$@" >>${work}/calls\nexec ${requireBinary(tool)} "$@"\n`;
      await writeFile(join(work, "bin", tool), recorder, { mode: 0o755 });
    }
    await build("first");
  });
  afterEach(async () => await resources.disposeAsync());

  it("publishes the image, a chart that pins it, and a release with every file", async () => {
    await run(PUBLISH);

    await expectCompleteRelease();
  });

  it("takes the notes from this version's changelog, with links into the tag's files", async () => {
    await run(PUBLISH);

    const body = target.github.releases[0]?.body ?? "";
    const files = `${target.github.url}/Example-Owner/Example-Name/blob/v${VERSION}/`;
    const section = (await readFile(join(packageRoot, "CHANGELOG.md"), "utf8")).split(/^## .*$/mu)[1] ?? "";
    expect(body).toContain(chart);
    expect(body.replaceAll(files, "").trim().slice(-section.trim().length)).toBe(section.trim());
    for (const text of [body, await run(`helm show readme ${fromRegistry()}`)])
      expect(text.match(/\]\((?!https:|#).*?\)/gu)).toBeNull();
  });

  it("leaves a team's own repository, tag and digest in force", async () => {
    await run(PUBLISH);

    const digest = `sha256:${"0".repeat(64)}`;
    expect(await imagesWith({ repository: "own.example/sealwatch" })).toEqual([`own.example/sealwatch:${VERSION}`]);
    expect(await imagesWith({ tag: "1.2.0" })).toEqual([`${image}:1.2.0`]);
    expect(await imagesWith({ digest })).toEqual([`${image}@${digest}`]);
    expect(await imagesWith({ repository: image })).toEqual([await pinnedImage()]);
  });

  it("keeps the token out of arguments and output, and leaves no login behind", async () => {
    const output = await run(`${PUBLISH} 2>&1`);

    const calls = await readFile(join(work, "calls"), "utf8");
    expect(calls).toContain("skopeo login");
    expect(calls + output).not.toContain(target.token);
    expect(await readdir(join(work, "tmp"))).toEqual([]);
    const { auth } = JSON.parse(await readFile(target.loginFile, "utf8")).auths[target.registry];
    expect(await attempt(`grep -rlF -e ${target.token} -e ${auth} home built`)).toEqual({ code: 1, output: "" });
  });

  it.each([
    ["the same files", async () => {}],
    ["a new build", async () => await build("second")],
  ])("completes a release whose upload failed, with %s", async (_, prepare) => {
    target.github.refuse(/^POST .*\/assets$/u);
    expect((await attempt(PUBLISH)).code).toBe(1);
    expect(target.github.releases).toMatchObject([{ draft: true }]);

    target.github.refuse(undefined);
    await prepare();
    await run(PUBLISH);

    await expectCompleteRelease();
  });

  it("changes nothing once the release is published", async () => {
    await run(PUBLISH);
    const first = await pinnedImage();

    await build("second");
    await run(PUBLISH);

    expect([await pinnedImage(), ...(await imagesWith({}))]).toEqual([first, first]);
    expect(target.github.releases).toHaveLength(1);
  });

  it("pushes nothing if GitHub does not say what is published", async () => {
    target.github.refuse(/^GET /u);
    await expectRefusal(/already published/u);
  });

  it("pushes nothing if a file is corrupt or missing", async () => {
    await appendFile(join(work, "built", TARBALL), "more");
    await expectRefusal(/do not match SHA256SUMS/u);
    await rm(join(work, "built", TARBALL));
    await expectRefusal(new RegExp(`has no ${TARBALL}`, "u"));
  });

  it("pushes nothing for a version without a section in the changelog", async () => {
    await run(`cd built && for file in sealwatch-*; do mv "$file" "\${file/${VERSION}/99.0.0}"; done
      sha256sum sealwatch-* >SHA256SUMS`);
    await expectRefusal(/CHANGELOG.md has no section/u, { RELEASE_TAG: "v99.0.0" });
  });
});
