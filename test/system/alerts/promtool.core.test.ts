import { expect, it } from "@jest/globals";
import { describeWith } from "../../support/real.ts";
import { FULL_RUN } from "../../support/tiers.ts";
import { ALERTS, SUBJECTS } from "./read-alerts.ts";
import { runTool } from "./run-tool.ts";

describeWith(["promtool"], "the alert rules", () => {
  it.each(SUBJECTS)("of %s do what their cases say", async (subject) => {
    const { code, said } = await runTool("promtool", "test", "rules", `${ALERTS}tests/${subject}.test.yaml`);

    expect([code, said]).toEqual([0, expect.stringContaining("SUCCESS")]);
  });
});

describeWith(["promtool-3"], "on Prometheus 3", () => {
  it("is played by that version", async () => {
    expect((await runTool("promtool-3", "--version")).said).toContain("promtool, version 3.");
  });

  (FULL_RUN ? it : it.skip).each(SUBJECTS)("the rules of %s do what their cases say", async (subject) => {
    const { code, said } = await runTool("promtool-3", "test", "rules", `${ALERTS}tests/${subject}.test.yaml`);

    expect([code, said]).toEqual([0, expect.stringContaining("SUCCESS")]);
  });

  it("prometheus.example.yaml loads every file of rules", async () => {
    const { code, said } = await runTool("promtool-3", "check", "config", `${ALERTS}prometheus.example.yaml`);

    expect([code, said]).toEqual([0, expect.stringContaining(`SUCCESS: ${SUBJECTS.length} rule files found`)]);
  });
});

describeWith(["amtool"], "alertmanager.example.yaml", () => {
  const file = `${ALERTS}alertmanager.example.yaml`;

  it("is a configuration that Alertmanager reads", async () => {
    const { code, said } = await runTool("amtool", "check-config", file);

    expect([code, said]).toEqual([0, expect.stringMatching(/\d+ inhibit rules/u)]);
  });

  it.each([
    { name: "doctor's test alert", labels: ["alertname=SealwatchTestAlert", "severity=info"], receivers: "sealwatch" },
    ...Object.entries({ critical: "pager", warning: "tickets", info: "notes", other: "pager" }).flatMap(
      ([severity, receiver]) => [
        {
          name: `an alert of the severity ${severity} with a runbook`,
          labels: ["alertname=VaultNodeSealed", "vault_cluster=prod", "runbook=sealed-node", `severity=${severity}`],
          receivers: `sealwatch,${receiver}`,
        },
        {
          name: `an alert of the severity ${severity} about sealwatch itself`,
          labels: ["alertname=SealwatchDown", `severity=${severity}`],
          receivers: receiver,
        },
      ],
    ),
    {
      name: "a sealed cluster",
      labels: ["alertname=VaultClusterSealed", "vault_cluster=prod", "runbook=no-leader", "severity=critical"],
      receivers: "sealwatch,pager",
    },
    { name: "another team's alert", labels: ["alertname=DiskFull", "runbook=disk-full"], receivers: "pager" },
  ])("sends $name to $receivers", async ({ labels, receivers }) => {
    const { code, said } = await runTool("amtool", "config", "routes", "test", `--config.file=${file}`, ...labels);

    expect([code, said.split("\n")]).toEqual([0, expect.arrayContaining([receivers])]);
  });
});

describeWith(["promtool"], "prometheus.example.yaml", () => {
  it("is a configuration that Prometheus reads, and loads every file of rules", async () => {
    const { code, said } = await runTool("promtool", "check", "config", `${ALERTS}prometheus.example.yaml`);

    expect([code, said]).toEqual([0, expect.stringContaining(`SUCCESS: ${SUBJECTS.length} rule files found`)]);
  });
});
