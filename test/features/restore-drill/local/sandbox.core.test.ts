import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { createServer, type AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { startSandbox, type SandboxOptions } from "../../../../src/features/restore-drill/local/sandbox.ts";
import { requireBinary } from "../../../support/binaries.ts";
import { describeWith } from "../../../support/real.ts";
import { temporaryDirectory } from "../../../support/temporary-directory.ts";

/** Runs a script with Node in place of a server, and returns what it prints. */
async function inSandbox(script: string, more: Partial<SandboxOptions> = {}): Promise<string> {
  const lines: string[] = [];
  const onLine = (line: string): void => void lines.push(line);
  const program = { program: process.execPath, args: ["--eval", script] };
  await startSandbox({ bwrap: requireBinary("bwrap"), ...program, onLine, ...more }).exited;
  return lines.join("\n");
}

describeWith(["bwrap"], "the sandbox of a scratch server", () => {
  it("reaches neither a port nor a Unix socket of this machine", async () => {
    await using directory = await temporaryDirectory();
    const path = join(directory.path, "audit.sock");
    await using tcp = createServer().listen(0, "127.0.0.1");
    await using unix = createServer().listen(path);
    await Promise.all([once(tcp, "listening"), once(unix, "listening")]);
    const targets = JSON.stringify([{ host: "127.0.0.1", port: (tcp.address() as AddressInfo).port }, { path }]);
    const said = await inSandbox(`
      for (const target of ${targets})
        net.connect(target, () => process.exit(0)).on("error", ({ code }) => console.log(code));
      console.log(Object.keys(os.networkInterfaces()).join());`);
    expect(said.split("\n").toSorted()).toEqual(["ECONNREFUSED", "ENOENT", "lo"]);
  });

  it("writes an audit file at production's path without touching that, and cannot change what it may read", async () => {
    await using directory = await temporaryDirectory();
    const [audit, authority] = [join(directory.path, "audit.log"), join(directory.path, "ca.pem")];
    await Promise.all([writeFile(audit, "production"), writeFile(authority, "authority")]);
    const said = await inSandbox(
      `fs.appendFileSync("${audit}", "copy");
      console.log(fs.readFileSync("${audit}", "utf8"), fs.readFileSync("${authority}", "utf8"));
      fs.appendFile("${authority}", "!", (error) => console.log(error?.code));`,
      { readable: { [authority]: authority } },
    );
    expect(said).toBe("copy authority\nEROFS");
    expect(await readFile(audit, "utf8")).toBe("production");
  });

  it("lets an audit device make its file's folders with the file's own mode, and write to /dev/stdout", async () => {
    const said = await inSandbox(`
      fs.mkdirSync("/var/log/vault", { recursive: true, mode: 0o600 });
      for (const file of ["/var/log/vault/audit.log", "/dev/stdout"]) fs.appendFileSync(file, "entry");
      console.log("written");`);
    expect(said).toBe("written");
  });

  it("has only the given variables, and its own process ids", async () => {
    const said = await inSandbox("console.log(Object.keys(process.env).sort().join(), process.ppid)", {
      env: { GIVEN: "1" },
    });
    expect(said).toBe("GIVEN,PWD 1");
  });

  it("exits even if it is killed before it has started", async () => {
    const sandbox = { program: process.execPath, args: ["--eval", "setInterval(() => {}, 1000)"], onLine: () => {} };
    await expect(startSandbox({ bwrap: requireBinary("bwrap"), ...sandbox }).kill()).resolves.toBeUndefined();
  });

  it("stops bubblewrap's child too, if it is killed while that child still waits for its parent", async () => {
    await using directory = await temporaryDirectory();
    // The real one passes this moment too quickly to aim at.
    const bwrap = join(directory.path, "bwrap");
    await writeFile(bwrap, "#!/bin/sh\ntail -f /dev/null &\necho forked\nwait\n", { mode: 0o755 });
    const forked = Promise.withResolvers<string>();
    const sandboxed = startSandbox({ bwrap, program: process.execPath, args: [], onLine: forked.resolve });
    expect(await forked.promise).toBe("forked");

    await expect(sandboxed.kill()).resolves.toBeUndefined();
  });
});
