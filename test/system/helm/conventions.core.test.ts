import { appendFile, cp } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "@jest/globals";
import { describeWith } from "../../support/real.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { CHART, helmWith, render } from "./render.ts";

type PodSpec = {
  readonly imagePullSecrets?: readonly object[];
  readonly containers: readonly [Readonly<Record<string, unknown>>];
};

/** sealwatch's pod, and that of `helm test`. */
async function podsWith(values: object): Promise<readonly [PodSpec, PodSpec]> {
  const { of } = await render(values);
  const { template } = (of("Deployment")[0]?.["spec"] ?? {}) as { template: { spec: PodSpec } };
  return [template.spec, of("Pod")[0]?.["spec"] as PodSpec];
}

const DIGEST = `sha256:${"0".repeat(64)}`;
const HARDENED = { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } };

describeWith(["helm"], "the keys that prometheus-community's charts have", () => {
  it.each([
    ["own.example/team/sealwatch", "", "", "own.example/team/sealwatch"],
    ["team/sealwatch", "", "", "team/sealwatch"],
    ["team/sealwatch", "quay.example", "", "quay.example/team/sealwatch"],
    ["sealwatch", "quay.example", "mirror.example", "mirror.example/sealwatch"],
    ["own.example/team/sealwatch", "", "mirror.example/cache/", "mirror.example/cache/team/sealwatch"],
    ["own:5000/sealwatch", "quay.example", "", "quay.example/sealwatch"],
    ["localhost/sealwatch", "quay.example", "", "quay.example/sealwatch"],
    ["mirror.example/cache/sealwatch", "", "mirror.example/cache", "mirror.example/cache/sealwatch"],
  ])("pull %s with the registry '%s' and the global one '%s' from %s", async (repository, registry, global, name) => {
    const pods = await podsWith({ image: { repository, registry, tag: "2.0.0" }, global: { imageRegistry: global } });

    expect(pods.map(({ containers }) => containers[0]["image"])).toEqual([`${name}:2.0.0`, `${name}:2.0.0`]);
  });

  it("keep a published chart's digest in a mirror", async () => {
    await using directory = await temporaryDirectory();
    await cp(CHART, directory.path, { recursive: true, dereference: true });
    const image = { repository: "published.example/owner/sealwatch", tag: "2.0.0" };
    const annotation = `annotations:\n  sealwatch/image: ${image.repository}:2.0.0@${DIGEST}\n`;
    await appendFile(join(directory.path, "Chart.yaml"), annotation);

    const text = await helmWith({ image, global: { imageRegistry: "mirror.example" } }, ["template", directory.path]);

    expect(text).toContain(`image: "mirror.example/owner/sealwatch:2.0.0@${DIGEST}"`);
  });

  it("join the global pull secrets with the chart's, and ignore other charts' global keys", async () => {
    const global = { imagePullSecrets: ["a", { name: "b" }], imageRegistry: null, storageClass: "fast" };

    for (const pod of await podsWith({ global, imagePullSecrets: [{ name: "a" }, { name: "c" }] }))
      expect(pod.imagePullSecrets).toEqual([{ name: "a" }, { name: "b" }, { name: "c" }]);
  });

  it.each([
    [{ runAsUser: 2000 }, { runAsUser: 2000 }],
    [{ readOnlyRootFilesystem: false }, { readOnlyRootFilesystem: false }],
    [{ capabilities: { add: ["CHOWN"] } }, { capabilities: { add: ["CHOWN"], drop: ["ALL"] } }],
  ])("keep the rest of the hardening beside %j", async (containerSecurityContext, changed) => {
    for (const { containers } of await podsWith({ containerSecurityContext }))
      expect(containers[0]["securityContext"]).toEqual({ ...HARDENED, ...changed });
  });

  it("change one field of a probe, replace its handler, or remove it", async () => {
    const [{ containers }] = await podsWith({
      config: { exporter: { webConfigFile: "/web.yaml" } },
      startupProbe: { enabled: false },
      livenessProbe: { tcpSocket: { port: "http" } },
      readinessProbe: { enabled: true, timeoutSeconds: 9, httpGet: { scheme: "http" } },
    });
    const { startupProbe, livenessProbe, readinessProbe } = containers[0];

    expect([startupProbe, livenessProbe, readinessProbe]).toEqual([
      undefined,
      { tcpSocket: { port: "http" }, periodSeconds: 10, timeoutSeconds: 5 },
      { httpGet: { path: "/-/ready", port: "health", scheme: "HTTP" }, periodSeconds: 10, timeoutSeconds: 9 },
    ]);
  });

  it("append extraArgs to the chart's own", async () => {
    const extraArgs = ["--compat-metrics", "--allowed-hosts", "a.example, b.example"];

    const [{ containers }] = await podsWith({ extraArgs });

    expect(containers[0]["args"]).toEqual(["serve", "--config", expect.any(String), ...extraArgs]);
  });

  describe("a namespace for the operator's objects", () => {
    const into = (namespace: string, more: object = {}) => ({
      serviceMonitor: { enabled: true, namespace, ...more },
      prometheusRule: { enabled: true, namespace },
    });
    const key = { name: "web", key: "key" };

    it("gets both under a name that no other release has, and the ServiceMonitor still selects the Service", async () => {
      const { of } = await render(into("monitoring", { tlsConfig: { caFile: "/etc/prometheus/ca.crt" } }));
      const metadata = { name: "sealwatch.watch", namespace: "monitoring" };
      const { spec } = of("ServiceMonitor")[0] as unknown as { spec: { selector: { matchLabels: object } } };

      expect([...of("ServiceMonitor"), ...of("PrometheusRule")]).toMatchObject([{ metadata }, { metadata }]);
      expect(spec).toMatchObject({ namespaceSelector: { matchNames: ["watch"] } });
      expect(of("Service")).toMatchObject([{ metadata: { namespace: "watch", labels: spec.selector.matchLabels } }]);
    });

    it("changes nothing if it is the release's", async () => {
      const login = { basicAuth: { username: key, password: key } };

      expect((await render(into("watch", login))).text).toBe((await render(into("", login))).text);
    });

    it.each([
      { basicAuth: { username: key, password: key } },
      { tlsConfig: { ca: { configMap: key } } },
      { tlsConfig: { cert: { secret: key }, keySecret: key } },
    ])("is refused with %j, which the operator would not find there", async (more) => {
      await expect(render(into("monitoring", more))).rejects.toThrow("unset serviceMonitor.namespace");
    });
  });

  it.each([
    [{ extraArgs: ["--web-config-file=/web.yaml"] }, "config.exporter.webConfigFile"],
    [{ extraArgs: ["--config", "/own.yaml"] }, "extraArgs cannot have --config"],
    [{ containerSecurityContext: { runAsUser: 0 } }, "/containerSecurityContext/runAsUser"],
    [{ containerSecurityContext: { runAsNonRoot: false } }, "/containerSecurityContext/runAsNonRoot"],
    [{ containerSecurityContext: { readOnlyRootFileSystem: true } }, "readOnlyRootFileSystem"],
    [{ livenessProbe: { timeout: 5 } }, "'timeout' not allowed"],
    [{ global: { imageRegistry: "https://mirror.example" } }, "/global/imageRegistry"],
  ])("are refused as %j", async (values, says) => {
    await expect(render(values)).rejects.toThrow(says);
  });
});
