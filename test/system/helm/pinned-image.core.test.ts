import { execFileSync } from "node:child_process";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { expect, it } from "@jest/globals";
import { parse } from "yaml";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { cluster, render } from "./render.ts";

const DIGEST = { digest: `sha256:${"0".repeat(64)}` };
const EXTRA = { "mine.yaml": "id: mine" };

type Container = { command: string[]; args: string[]; volumeMounts: object[]; livenessProbe: object };

async function podWith(image: object, extra = {}, config = {}, more = {}) {
  const rendered = await render({ image, runbooks: { extra }, config: { clusters: [cluster()], ...config }, ...more });
  const { template } = Object(rendered.of("Deployment")[0]?.["spec"]);
  const pod: { initContainers?: Container[]; containers: Container[] } = template.spec;
  return {
    ...pod,
    config: rendered
      .of("ConfigMap")
      .map(({ data }) => data?.["config.yaml"] ?? "")
      .join(""),
  };
}

/** Runs the init container below `root`, twice as a kubelet may, and returns the configuration that it leaves. */
async function initialise(root: string, version: string) {
  const { initContainers: [init] = [], containers, config } = await podWith(DIGEST, EXTRA);
  expect(containers[0]?.volumeMounts).toContainEqual({ ...init?.volumeMounts.at(-1), readOnly: true });
  const files = {
    "/app/package.json": JSON.stringify({ version }),
    "/app/runbooks/shipped.yaml": "id: shipped",
    "/app/runbooks/mine.yaml": "id: replaced",
    "/etc/sealwatch/runbooks/mine.yaml": EXTRA["mine.yaml"],
    "/etc/sealwatch/written/config.yaml": config,
    "/etc/sealwatch/config/.keep": "",
  };
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(root + path), { recursive: true });
    await writeFile(root + path, text);
  }
  const args = [...(init?.command.slice(1) ?? []), ...(init?.args.map((path) => root + path) ?? [])];
  for (let time = 0; time < 2; time++) execFileSync(process.execPath, args);
  const { runbooks, ...rest } = parse(await readFile(`${root}/etc/sealwatch/config/config.yaml`, "utf8"));
  expect(rest).toEqual(parse(config));
  return runbooks;
}

describeWith(["helm"], "the chart with a pinned image", () => {
  it.each([{ tag: "0.1.0" }, { tag: "latest" }, DIGEST])("%j gets no key that 0.1.0 refuses", async (image) => {
    const { config, initContainers } = await podWith(image);
    expect([parse(config).runbooks, initContainers]).toEqual([undefined, undefined]);
  });

  it.each([{}, { tag: "v1.2.0", ...DIGEST }])("%j needs no init container for own runbooks", async (image) => {
    const { config, initContainers } = await podWith(image, EXTRA);
    expect([parse(config).runbooks, initContainers]).toEqual([{ directories: ["/etc/sealwatch/runbooks"] }, undefined]);
  });

  it("gives 0.1.0 one directory with the shipped and the own runbooks", async () => {
    await using root = await temporaryDirectory();
    const { directory, ...others } = await initialise(root.path, "0.1.0");
    expect(others).toEqual({});
    for (const id of ["shipped", "mine"]) expect(await readFile(`${directory}/${id}.yaml`, "utf8")).toBe(`id: ${id}`);
  });

  it("gives a later version the own runbooks beside the shipped ones", async () => {
    await using root = await temporaryDirectory();
    expect(await initialise(root.path, "1.0.0")).toEqual({ directories: [`${root.path}/etc/sealwatch/runbooks`] });
  });

  it("also adds a runbook that is mounted into their directory", async () => {
    const mount = { name: "mine", mountPath: "/etc/sealwatch/runbooks/mine.yaml", subPath: "mine.yaml" };
    const { initContainers } = await podWith(DIGEST, {}, {}, { extraVolumeMounts: [mount] });
    expect(initContainers?.[0]?.volumeMounts).toContainEqual(mount);
  });

  it("probes 0.1.0 on its only port", async () => {
    const { containers } = await podWith({ tag: "0.1.0" }, {}, { exporter: { webConfigFile: "/web.yaml" } });
    expect(containers[0]?.livenessProbe).toMatchObject({ httpGet: { port: "http" } });
  });
});
