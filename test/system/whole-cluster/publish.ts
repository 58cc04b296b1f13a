/* Publishes the release that run.ts has built, to a registry on the loopback of the cluster's host. */
import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { packageRoot } from "../../../src/lib/package/files.ts";
import type { ReleaseTarget } from "../package/release-target.ts";
import { shell } from "./shell.ts";

/** The addresses in the release notes, which is where the manual sends people for them. */
export type Published = { readonly image: string; readonly pinnedImage: string; readonly chart: string };

export async function publish({ env, github, registry, caFile, loginFile }: ReleaseTarget): Promise<Published> {
  Object.assign(process.env, env, { HELM_REGISTRY_CONFIG: loginFile, HELM_CACHE_HOME: resolve("helm-cache") });
  await shell(join(packageRoot, ".ci/publish"));

  // with-cluster tells containerd to read this folder, which it does at each pull. Version 1.6 needs a `host` table.
  const folder = join(process.env["REGISTRY_SETTINGS"] ?? "", registry);
  await mkdir(folder, { recursive: true });
  await writeFile(join(folder, "hosts.toml"), `[host."https://${registry}"]\nca = "${caFile}"\n`);

  const notes = github.releases.find(({ draft }) => !draft)?.body ?? "";
  const [image = "", chart = "", pinnedImage = ""] = ["Image", "Chart", "Image by digest"].map(
    (label) => new RegExp(`^- ${label}: \`([^\`]+)\``, "mu").exec(notes)?.[1],
  );
  return { image, pinnedImage, chart };
}
