import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { stringify } from "yaml";
import type { HardeningRow } from "../../../src/features/hardening/doctor-hardening.ts";
import type { OpenBaoCluster } from "../../../src/demo/openbao/openbao.ts";
import { call } from "../../cli/captured-io.ts";

/** The parts of Vault's responses that these tests read. */
type ApiResponse = {
  readonly auth: { readonly client_token: string };
  readonly data: { readonly accessor: string } & Readonly<Record<"sys/rotate" | "other/secret", readonly string[]>>;
};

export type Checked = { readonly code: number; readonly points: Readonly<Record<string, HardeningRow>> };

export const statesOf = ({ points }: Checked): Record<string, string> =>
  Object.fromEntries(Object.values(points).map(({ point, state }) => [point, state]));

/** Writes a configuration for a real cluster, and a token with exactly what `sealwatch policy hardening` prints. */
export async function prepareCheck(server: OpenBaoCluster, directory: string) {
  const [configFile, tokenFile] = [join(directory, "sealwatch.yaml"), join(directory, "hardening-token")];
  const nodes = server.nodes.map(({ name, address }) => ({ name, address }));
  const configure = async (cluster: object = { nodes }, exporter: object = {}): Promise<void> => {
    const store = { path: join(directory, "sealwatch.db") };
    const clusters = [{ name: "prod", ...cluster }];
    await writeFile(configFile, stringify({ listen: "127.0.0.1:0", store, exporter, clusters }));
  };
  const root = async (method: string, path: string, body?: unknown): Promise<ApiResponse> => {
    const response = await server.call(await server.activeNode(), method, path, body);
    if (response.statusCode >= 300) throw new Error(`${path}: ${response.statusCode} ${JSON.stringify(response.body)}`);
    return response.body as ApiResponse;
  };
  /** An orphan, so that it outlives the root token. */
  const createToken = async (...parts: readonly string[]): Promise<string> => {
    for (const part of parts) {
      const { out: policy } = await call(["policy", part, "--config", configFile]);
      await root("PUT", `sys/policies/acl/${part}`, { policy });
    }
    return (await root("POST", "auth/token/create-orphan", { policies: parts })).auth.client_token;
  };
  const doctor = async (...args: readonly string[]) =>
    await call(["doctor", "--hardening", "--config", configFile, "--token-file", tokenFile, ...args]);
  const check = async (): Promise<Checked> => {
    const { code, out, err } = await doctor("--json");
    if (out === "") throw new Error(err);
    return { code, points: Object.fromEntries((JSON.parse(out) as HardeningRow[]).map((row) => [row.point, row])) };
  };
  await configure();
  await writeFile(tokenFile, await createToken("hardening"));
  return { configFile, tokenFile, nodes, configure, root, createToken, doctor, check };
}
