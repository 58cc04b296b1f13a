import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it } from "@jest/globals";
import { createDeliverySources } from "../../../src/features/secret-delivery/sources.ts";
import { Config } from "../../../src/config/schema.ts";
import { waitFor } from "../../../src/demo/wait-for.ts";
import { CONTROLLERS } from "./objects.ts";
import { temporaryDirectory } from "../../support/temporary-directory.ts";

it("lets no poll wait for a hanging API server, or add requests to it", async () => {
  const waiting: ServerResponse[] = [];
  await using api = createServer((_, response) => void waiting.push(response));
  await once(api.listen(0, "127.0.0.1"), "listening");
  await using directory = await temporaryDirectory();
  const server = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  const kubeconfigFile = join(directory.path, "kubeconfig");
  const kubeconfig = {
    clusters: [{ name: "test", cluster: { server, "insecure-skip-tls-verify": true } }],
    contexts: [{ name: "test", context: { cluster: "test" } }],
    "current-context": "test",
  };
  await writeFile(kubeconfigFile, JSON.stringify(kubeconfig));
  const config = Config.parse({
    clusters: [{ name: "prod", secretDelivery: { injector: CONTROLLERS.injector, kubeconfigFile } }],
  });
  const { sourceOf } = createDeliverySources(() => config, {}, 0);
  const latest = async () => await sourceOf("prod")?.latest();

  expect(await latest()).toBeUndefined();
  await waitFor("both requests", () => waiting[1]);
  expect(await latest()).toBeUndefined();
  for (const response of waiting) response.writeHead(503, { connection: "close" }).end();

  expect((await waitFor("the report", latest)).injector?.unread).toMatchObject([
    { retryable: true },
    { retryable: true },
  ]);
  expect(waiting).toHaveLength(2);
}, 30_000);
