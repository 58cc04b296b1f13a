import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { requireBinary } from "../../../support/binaries.ts";
import type { KubernetesDrillFixture } from "./on-kubernetes.ts";

/** Runs a `kubectl` command that a runbook printed, as the administrator of the drill's API server. */
export async function runKubectl({ api, directory }: KubernetesDrillFixture, command: string): Promise<string> {
  if (!command.startsWith("kubectl ")) throw new Error(`this is no kubectl command: ${command}`);
  const env = { KUBECONFIG: api.adminKubeconfig, HOME: directory, KUBECTL: requireBinary("kubectl") };
  const { stdout } = await promisify(execFile)("/bin/sh", ["-ec", `kubectl() { "$KUBECTL" "$@"; }; ${command}`], {
    env,
  });
  return stdout;
}
