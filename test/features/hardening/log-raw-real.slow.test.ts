import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { ServerProduct } from "../../../src/demo/openbao/openbao.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { openBaoForTest } from "../../support/openbao.ts";
import { describeOnBoth } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { prepareCheck } from "./checked-cluster.ts";
import { openShell } from "./shell.ts";

jest.setTimeout(300_000);

type Devices = Record<string, { readonly type: string; readonly options: Readonly<Record<string, string>> }>;

const SPELLINGS = ["1", "t", "T", "true", "TRUE", "True", "0", "f", "false", "FALSE"];
const AUDIT_BLOCKS = /^audit .*?^\}/gmsu;

async function start(product: ServerProduct, stack: AsyncDisposableStack) {
  const home = stack.use(await temporaryDirectory()).path;
  const server = stack.use(await openBaoForTest({ product, nodes: 1, tls: false }));
  const node = server.node("vault-0");
  const { root, check } = await prepareCheck(server, home);
  const env = {
    VAULT_ADDR: node.address,
    VAULT_TOKEN: server.rootToken,
    SERVER_PID: String(node.pid),
    FILE_PATH_1: "",
  };
  const shell = await openShell(product, home, env);
  const file = join(node.directory, "server.hcl");
  const edit = async (change: (text: string) => string) => await writeFile(file, change(await readFile(file, "utf8")));
  const devices = async () => (await root("GET", "sys/audit")).data as unknown as Devices;
  const until = async (names: readonly string[]) =>
    await waitFor("the audit devices", async () => {
      expect(new Set(Object.keys(await devices()))).toEqual(new Set(names.map((name) => `${name}/`)));
      return true;
    });
  const setDevices = async (wanted: Devices): Promise<void> => {
    if (product === "vault") {
      for (const path of Object.keys(await devices())) await root("DELETE", `sys/audit/${path.slice(0, -1)}`);
      for (const [name, device] of Object.entries(wanted)) await root("PUT", `sys/audit/${name}`, device);
    } else {
      const blocks = Object.entries(wanted).map(([name, { type, options }]) => {
        const lines = Object.entries(options).map(([key, value]) => `${key} = "${value}"\n`);
        return `\naudit "${type}" "${name}" {\n options {\n${lines.join("")} }\n}`;
      });
      await edit((text) => text.replaceAll(AUDIT_BLOCKS, "") + blocks.join(""));
      await shell('kill -HUP "$SERVER_PID"');
    }
    await until(Object.keys(wanted));
  };
  const point = async () => (await check()).points["audit-log-raw"];
  const follow = async (): Promise<void> => {
    for (const { command, config } of (await point())?.mend ?? []) {
      if (config !== undefined) await edit((text) => `${text}\n${config.replace("<FILE_PATH_1>", env.FILE_PATH_1)}`);
      if (command !== undefined) await shell(command);
    }
  };
  return { home, node, env, root, edit, devices, until, setDevices, point, follow };
}

describeOnBoth(["vault", "openbao"], "the hardening point audit-log-raw", (product) => {
  it("names exactly the devices that write a secret in plain text", async () => {
    await using stack = new AsyncDisposableStack();
    const { home, root, setDevices, point } = await start(product, stack);
    const names = SPELLINGS.map((_, index) => `device-${index}`);
    const device = (name: string, log_raw = "") => ({
      type: "file",
      options: { file_path: join(home, name), log_raw },
    });
    await setDevices(Object.fromEntries(names.map((name, index) => [name, device(name, SPELLINGS[index])])));
    await root("PUT", "cubbyhole/a", { password: "in-plain-text" });

    const logs = await Promise.all(names.map(async (name) => await readFile(join(home, name), "utf8")));
    const leaking = names.filter((_, index) => logs[index]?.includes("in-plain-text"));
    expect(leaking).toHaveLength(6);
    expect((await point())?.seen.match(/device-\d/gu)).toEqual(leaking);
  });

  it("replaces the only device as printed, and audits every request meanwhile", async () => {
    await using stack = new AsyncDisposableStack();
    let received = "";
    const sink = stack.use(createServer((socket) => socket.on("data", (data) => (received += String(data)))));
    await once(sink.listen(0, "127.0.0.1"), "listening");
    const { home, node, env, root, edit, devices, until, setDevices, point, follow } = await start(product, stack);
    const kinds: Devices = {
      disk: { type: "file", options: { file_path: join(home, "raw.log") } },
      pod: { type: "file", options: { file_path: "stdout" } },
      siem: { type: "socket", options: { address: `127.0.0.1:${(sink.address() as AddressInfo).port}` } },
    };
    const logged = async (): Promise<string> => {
      const files = [join(home, "raw.log"), env.FILE_PATH_1].map(async (file) => await readFile(file).catch(() => ""));
      return [received, await node.log(), ...(await Promise.all(files))].join("");
    };

    for (const [name, { type, options }] of Object.entries(kinds)) {
      await setDevices({ [name]: { type, options: { ...options, hmac_accessor: "false", log_raw: "true" } } });
      expect(await point()).toMatchObject({ state: "bad" });
      if (name === "disk") {
        env.FILE_PATH_1 = join(home, "raw.log", "not-a-directory");
        await follow().catch(() => undefined);
        expect((await point())?.mend.some(({ command, config }) => `${command}${config}`.includes("FILE_PATH_1"))).toBe(
          true,
        );
        await until([name]);
        await edit((text) => text.replace(/^audit "file" "disk-hashed".*?^\}/msu, ""));
      }
      const sent: string[] = [];
      const client = new AbortController();
      const sending = (async () => {
        while (!client.signal.aborted) {
          sent.push(`cubbyhole/${name}-${sent.length}-end`);
          await root("PUT", sent.at(-1) ?? "", { a: "b" });
        }
      })();
      stack.defer(() => client.abort());

      env.FILE_PATH_1 = join(home, `${name}.log`);
      await follow();
      if (product === "openbao") {
        await until([name, `${name}-hashed`]);
        await edit((text) => text.replaceAll(AUDIT_BLOCKS, (block) => (block.includes(`"${name}"`) ? "" : block)));
        await follow();
        await until([`${name}-hashed`]);
      }
      client.abort();
      await sending;
      await root("PUT", `cubbyhole/${name}-last`, { password: "in-plain-text" });

      expect(await point()).toMatchObject({ state: "good" });
      const kept = { ...(name !== "disk" && options), hmac_accessor: "false" };
      expect(Object.values(await devices())).toMatchObject([{ type, options: kept }]);
      const log = await logged();
      expect([...sent, `${name}-last`].filter((path) => !log.includes(path))).toEqual([]);
      expect(log.includes("in-plain-text")).toBe(false);
    }
  });
});
