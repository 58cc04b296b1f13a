import { writeFile } from "node:fs/promises";
import { describe, expect, it } from "@jest/globals";
import { stringify } from "yaml";
import { temporaryDirectory } from "../../support/temporary-directory.ts";
import { configured, costlyValues, fill, MIB, run, serve, TOKEN } from "./small-heap.ts";

describe("responses that an SDK parses, with a heap of 256 MB", () => {
  const listings = (item: string, most: number, long: (text: string) => string) => [
    item.repeat(most),
    fill(item, 16 * MIB - 1000),
    long(fill("a", 2 * MIB - 1000)).repeat(7),
    long(fill("a", 16 * MIB - 1000)),
    fill(" ", 16 * MIB + 1),
  ];
  const tag = (text: string) => `<a>${text}</a>`;
  const BUCKETS = {
    s3: {
      settings: { bucket: "bbb", region: "us-east-1", accessKeyId: TOKEN, secretAccessKey: TOKEN },
      bodies: () =>
        listings("<Contents/>", 999_000, tag).map(
          (list) => `<ListBucketResult><IsTruncated>false</IsTruncated>${list}</ListBucketResult>`,
        ),
    },
    azure: {
      settings: { account: "aaa", container: "ccc", accountKey: { env: "KEY" } },
      bodies: () =>
        listings("<Blob/>", 199_000, tag).map(
          (list) =>
            `<?xml version="1.0"?><EnumerationResults ContainerName="ccc"><Blobs>${list}</Blobs></EnumerationResults>`,
        ),
    },
    gcs: {
      settings: { bucket: "bbb", accessToken: TOKEN },
      bodies: () =>
        listings('{"name":"a"},', 99_000, (text) => `{"name":"${text}"},`).map(
          (list) => `{"kind":"storage#objects","items":[${list}{"name":"a"}]}`,
        ),
    },
  };

  it.each(Object.entries(BUCKETS))(
    "%s: no listing crashes the process",
    async (kind, { settings, bodies }) => {
      for (const body of bodies()) {
        await using server = await serve(() => body);
        await using config = await configured({}, undefined, {
          backups: [{ name: "b", [kind]: { ...settings, endpoint: server.url } }],
        });
        const says = body.length > 16 * MIB ? /an answer has .*more than/u : /^sealwatch: cannot /u;
        expect(await run("snapshot", "inspect", "--from=b", "--config", config.file)).toEqual({
          code: 2,
          output: expect.stringMatching(says),
        });
      }
    },
    120_000,
  );

  it.each([
    [499_000, false],
    [10_000_000, true],
  ])(
    "a list of %d pods is refused: %s",
    async (count, isRefused) => {
      await using server = await serve(() => `{"items":[${"{},".repeat(count)}{}]}`);
      await using config = await configured({}, undefined, {
        discovery: { type: "kubernetes", namespace: "v", kubeconfigFile: "kubeconfig" },
      });
      const kubeconfig = {
        "current-context": "a",
        contexts: [{ name: "a", context: { cluster: "a", user: "a" } }],
        users: [{ name: "a", user: { token: "a" } }],
        clusters: [{ name: "a", cluster: { server: server.url, "insecure-skip-tls-verify": true } }],
      };
      await writeFile(`${config.path}/kubeconfig`, stringify(kubeconfig));
      const { code, output } = await run("doctor", "--config", config.file);
      expect([code, output.includes("more than 1000000 values")]).toEqual([1, isRefused]);
    },
    60_000,
  );
});

describe("an exported run, with a heap of 256 MB", () => {
  it("refuses an export just below and above the limit", async () => {
    await using directory = await temporaryDirectory();
    const verify = async (value: string) => {
      await writeFile(`${directory.path}/run.json`, `{"format":"sealwatch-run-export/1","entries":${value}}`);
      return await run("run", "verify", "--file", `${directory.path}/run.json`);
    };
    for (const value of costlyValues(32 * MIB - 1000))
      expect(await verify(value)).toEqual({ code: 1, output: expect.stringMatching(/not JSON|no exported run/u) });
    expect(await verify(fill(" ", 32 * MIB))).toEqual({
      code: 2,
      output: expect.stringContaining("larger than 32 MiB"),
    });
  }, 120_000);
});
