import { expect, it } from "@jest/globals";
import { allFindings, loadConfig } from "../../../src/config/load.ts";
import { DEFAULT_COLLECTORS } from "../../../src/config/sections/exporter.ts";
import { fakeDisk } from "../fake-disk.ts";

async function load(collectors: string) {
  const text = `clusters: [{ name: prod, nodes: [{ name: a, address: "https://a.example" }] }]\nexporter: { collectors: ${collectors} }`;
  const loading = await loadConfig({ file: "sealwatch.yaml", env: {}, readers: fakeDisk({ "sealwatch.yaml": text }) });
  const config = loading.ok ? loading.config : loading.rest?.config;
  return { used: new Set(config?.exporter.collectors), messages: allFindings(loading).map(({ message }) => message) };
}

it("turns single collectors on and off with a map, and replaces all with a list", async () => {
  const others = DEFAULT_COLLECTORS.filter((name) => name !== "tokens");

  expect((await load("{ host: true, tokens: false }")).used).toEqual(new Set([...others, "host"]));
  expect((await load("[node, host]")).used).toEqual(new Set(["node", "host"]));
});

it.each(["{ host: true, tokns: false }", "[host, tokns]"])(
  "names the nearest collector, and keeps the others, in %s",
  async (text) => {
    const { used, messages } = await load(text);

    expect(messages).toEqual([expect.stringContaining('"tokens"')]);
    expect(used).toContain("host");
  },
);
