import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, jest } from "@jest/globals";
import type { ReportRow } from "../../../src/cli/subcommands/doctor.ts";
import { logFilesIn } from "../../../src/demo/simulated-logs.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { describeOnBoth } from "../../support/real.ts";
import { runLine } from "../../system/acceptance/quick-start-shell.ts";
import { startDrill } from "../../system/runbooks/drills/drill-fixture.ts";
import { reconfigureFromInit } from "../../system/runbooks/drills/from-init.ts";
import { fillIn } from "../../system/runbooks/drills/printed-commands.ts";
import { call } from "../captured-io.ts";

jest.setTimeout(180_000);

describeOnBoth(["vault", "openbao", "openssl"], "a deleted audit log", (product) => {
  it("is reported, and the command of doctor saves its records and brings the file back", async () => {
    await using fixture = await startDrill({ product, nodes: 1 });
    const { cluster, directory, configFile } = fixture;
    const node = await cluster.activeNode();
    const { auditFile } = logFilesIn(node.directory);
    const admin = await reconfigureFromInit(fixture, (config) => ({
      ...config,
      clusters: config.clusters.map((each) => ({
        ...each,
        nodes: [{ name: node.name, address: node.address, auditLog: { file: auditFile } }],
      })),
    }));
    const untilReadable = async (value: number) =>
      await waitFor(
        `sealwatch_audit_log_readable ${value}`,
        async () => {
          const page = await fixture.scrape();
          return new RegExp(`^sealwatch_audit_log_readable\\{.*\\} ${value}$`, "mu").exec(page) ?? undefined;
        },
        { timeoutMs: 30_000 },
      );
    const auditRow = async () => {
      const { out } = await call(["doctor", "--json", "--config", configFile], admin.env);
      return (JSON.parse(out) as ReportRow[]).find(({ rule }) => rule === "audit-log");
    };
    await untilReadable(1);

    await rm(auditFile);
    await cluster.call(node, "GET", "sys/policies/acl/while-deleted");
    await untilReadable(0);
    const [, command = ""] = /`(.*?)`/u.exec((await auditRow())?.fix ?? "") ?? [];
    const rescued = join(directory, "rescued");
    await mkdir(rescued);
    await runLine(fillIn(command, { SERVER_PID: `${node.pid}`, OTHER_DISK: rescued }), admin);

    await untilReadable(1);
    const copies = await Promise.all((await readdir(rescued)).map((name) => readFile(join(rescued, name), "utf8")));
    expect(copies.some((text) => text.includes("while-deleted"))).toBe(true);
    expect(await auditRow()).toMatchObject({ level: "ok" });
  });
});
