import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { parseAllDocuments, stringify } from "yaml";
import { openDestinationClient } from "../../src/app/backups.ts";
import { Backup } from "../../src/config/sections/backup/backup.ts";
import { waitFor } from "../../src/demo/wait-for.ts";
import { formatIsoTime } from "../../src/lib/iso-time.ts";
import { anyDestinationContract } from "../support/contracts/any-destination.contract.ts";
import { helm } from "../system/helm/helm.ts";
import { startKubernetesApi, type KubernetesApi } from "../support/kubernetes-api.ts";
import { describeWith } from "../support/real.ts";
import { temporaryDirectory } from "../support/temporary-directory.ts";
import { json, startRawServer } from "../vault/raw-server.ts";

const CRON_JOBS = "/apis/batch/v1/namespaces/vault/cronjobs";
const never = new AbortController().signal;

function destinationOf(cronJob: { readonly name?: string; readonly kubeconfigFile?: string }) {
  const backup = Backup.parse({ name: "job", cronJob: { namespace: "vault", name: "snapshot", ...cronJob } });
  return openDestinationClient(backup, { env: {} });
}

/** No controller runs here, so the tests write the status that it would write. */
describeWith(["kube-apiserver", "etcd", "helm"], "a CronJob on a real API server, read with the chart's Role", () => {
  let api: KubernetesApi;
  let kubeconfigFile: string;

  async function installChartsRole(): Promise<void> {
    await using directory = await temporaryDirectory();
    const values = join(directory.path, "values.yaml");
    const backups = [{ name: "job", cronJob: { namespace: "vault", name: "snapshot" } }];
    const clusters = [{ name: "prod", discovery: { type: "dns", name: "vault" }, backups }];
    await writeFile(values, stringify({ config: { clusters } }));
    const only = ["--show-only", "templates/rbac.yaml"];
    const { stdout } = await helm([
      "template",
      "sealwatch",
      "helm/sealwatch",
      "-n",
      "monitoring",
      "-f",
      values,
      ...only,
    ]);
    for (const document of parseAllDocuments(stdout)) {
      const resource = `${String(document.get("kind")).toLowerCase()}s`;
      await api.admin("POST", `/apis/rbac.authorization.k8s.io/v1/namespaces/vault/${resource}`, document.toJS());
    }
  }

  beforeAll(async () => {
    api = await startKubernetesApi();
    for (const name of ["vault", "monitoring"]) await api.admin("POST", "/api/v1/namespaces", { metadata: { name } });
    await api.admin("POST", "/api/v1/namespaces/monitoring/serviceaccounts", { metadata: { name: "sealwatch" } });
    await installChartsRole();
    kubeconfigFile = await api.kubeconfigOf("monitoring", "sealwatch");
    await waitFor("the Role in force", async () =>
      (await api.statusOf(kubeconfigFile, `${CRON_JOBS}/snapshot`)) === 404 ? true : undefined,
    );
  }, 180_000);
  afterAll(async () => await api[Symbol.asyncDispose]());

  async function createCronJob({ name = "snapshot", suspend = false } = {}) {
    const pod = { restartPolicy: "Never", containers: [{ name: "save", image: "save" }] };
    const spec = { schedule: "0 3 * * *", suspend, jobTemplate: { spec: { template: { spec: pod } } } };
    await api.admin("POST", CRON_JOBS, { metadata: { name }, spec });
    let isThere = true;
    const remove = async (): Promise<void> => {
      if (isThere) await api.admin("DELETE", `${CRON_JOBS}/${name}`);
      isThere = false;
    };
    const setStatus = async (status: object) => {
      await api.admin("PATCH", `${CRON_JOBS}/${name}/status`, { status });
    };
    return {
      destination: destinationOf({ name, kubeconfigFile }),
      setStatus,
      put: async () => await setStatus({ lastSuccessfulTime: formatIsoTime(Date.now()) }),
      remove,
      [Symbol.asyncDispose]: remove,
    };
  }

  anyDestinationContract(createCronJob);

  const [DUE, DONE, DUE_AGAIN] = ["2026-03-01T03:00:00Z", "2026-03-01T03:00:40Z", "2026-03-02T03:00:00Z"];
  const lastSuccess = Date.parse(DONE);
  const active = [{ apiVersion: "batch/v1", kind: "Job", namespace: "vault", name: "snapshot-1" }];
  const failed = {
    reason: "failed",
    text: "the last job of the CronJob vault/snapshot, due at 2026-03-02T03:00:00Z, did not succeed",
  };

  it.each([
    { name: "has succeeded", status: { lastScheduleTime: DUE, lastSuccessfulTime: DONE }, report: { lastSuccess } },
    {
      name: "has succeeded within a second",
      status: { lastScheduleTime: DONE, lastSuccessfulTime: DONE },
      report: { lastSuccess },
    },
    {
      name: "is running again",
      status: { lastScheduleTime: DUE_AGAIN, lastSuccessfulTime: DONE, active },
      report: { lastSuccess },
    },
    {
      name: "has failed since",
      status: { lastScheduleTime: DUE_AGAIN, lastSuccessfulTime: DONE },
      report: { lastSuccess, trouble: failed },
    },
    {
      name: "has only failed",
      status: { lastScheduleTime: DUE_AGAIN },
      report: { lastSuccess: "never", trouble: failed },
    },
    {
      name: "is suspended",
      suspend: true,
      status: { lastScheduleTime: DUE, lastSuccessfulTime: DONE },
      report: { lastSuccess, trouble: { reason: "suspended", text: "the CronJob vault/snapshot is suspended" } },
    },
  ])("reports one that $name", async ({ suspend = false, status, report }) => {
    await using job = await createCronJob({ suspend });
    await job.setStatus(status);

    expect((await job.destination.list(never)).report).toEqual(report);
  });

  it("says that it is missing", async () => {
    await expect(destinationOf({ kubeconfigFile }).list(never)).rejects.toThrow(
      "cannot get the CronJob snapshot of namespace vault at the Kubernetes API: it does not exist (404); create it,",
    );
  });

  it("may not get another, nor list them, and names the verb and the resource", async () => {
    await using other = await createCronJob({ name: "other" });

    await expect(other.destination.list(never)).rejects.toMatchObject({
      reason: "denied",
      message:
        "cannot get the CronJob other of namespace vault at the Kubernetes API: answered 403; permit `get` of `cronjobs` in the API group `batch` by a Role there",
    });
    expect(await api.statusOf(kubeconfigFile, CRON_JOBS)).toBe(403);
  });
});

describe("a CronJob that cannot be read", () => {
  async function failureOf(handler: Parameters<typeof startRawServer>[0], signal = () => never): Promise<unknown> {
    await using server = await startRawServer(handler);
    await using directory = await temporaryDirectory();
    const kubeconfigFile = join(directory.path, "kubeconfig");
    const config = {
      clusters: [{ name: "test", cluster: { server: server.address, "insecure-skip-tls-verify": true } }],
      users: [{ name: "test", user: { token: "canary" } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      "current-context": "test",
    };
    await writeFile(kubeconfigFile, JSON.stringify(config));
    return await destinationOf({ kubeconfigFile })
      .list(signal())
      .catch((error: unknown) => error);
  }

  it.each([
    { name: "an answer that is no CronJob", answer: json(200, {}), reason: "invalid-answer", says: "is not a CronJob" },
    { name: "an expired token", answer: json(401, { message: "canary" }), reason: "denied", says: "provide a new one" },
    {
      name: "a server's error",
      answer: json(500, { message: "canary" }),
      reason: "server-error",
      says: "answered 500",
    },
  ])("is a failure after $name, whose message omits the token", async ({ answer: handler, reason, says }) => {
    const failure = await failureOf(handler);

    expect(failure).toMatchObject({ reason, message: expect.stringContaining(says) });
    expect(String(failure)).not.toContain("canary");
  });

  it("is a time-out when the server never responds", async () => {
    const failure = await failureOf(
      () => undefined,
      () => AbortSignal.timeout(1),
    );

    expect(failure).toMatchObject({ reason: "timeout" });
  });

  it("requires a kubeconfig outside a pod", async () => {
    await expect(destinationOf({}).list(never)).rejects.toThrow("set cronJob.kubeconfigFile");
  });
});
