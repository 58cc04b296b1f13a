import { describe, expect, it } from "@jest/globals";
import { expose } from "../../src/exporter/expose.ts";
import type { Family } from "../../src/exporter/collector.ts";

const family = (facts: Partial<Family>): Family => ({
  name: "sealwatch_something",
  help: "Something.",
  type: "gauge",
  samples: [{ value: 1 }],
  ...facts,
});

describe("expose", () => {
  it("writes families of both types with their labels, escaped", async () => {
    const page = await expose([
      family({ samples: [{ labels: { vault_cluster: "prod", text: 'a "b" \\ c\nd' }, value: 0.5 }] }),
      family({ name: "sealwatch_events_total", help: "Events.", type: "counter", samples: [{ value: 3 }] }),
    ]);

    expect(page).toBe(`# HELP sealwatch_something Something.
# TYPE sealwatch_something gauge
sealwatch_something{vault_cluster="prod",text="a \\"b\\" \\\\ c\\nd"} 0.5

# HELP sealwatch_events_total Events.
# TYPE sealwatch_events_total counter
sealwatch_events_total 3
`);
  });

  it("writes integers exactly, where Vault's own metrics round them", async () => {
    expect(
      await expose([family({ samples: [{ value: 2 ** 53 - 1 }, { labels: { a: "b" }, value: 100_000_003 }] })]),
    ).toBe(
      `# HELP sealwatch_something Something.
# TYPE sealwatch_something gauge
sealwatch_something 9007199254740991
sealwatch_something{a="b"} 100000003
`,
    );
  });

  it("writes a counter once that a bug gives twice, and leaves out a value that no counter has", async () => {
    const odd = [-1, Number.NaN, Infinity].map((value) => ({ labels: { odd: String(value) }, value }));
    const page = await expose([family({ type: "counter", samples: [{ value: 1 }, { value: 2 }, ...odd] })]);

    expect(page.match(/^sealwatch.*/gmu)).toEqual(["sealwatch_something 2"]);
  });

  it("writes a family anew when anything in it has changed", async () => {
    const samples = [1, Infinity, -Infinity].map((value) => ({ value }));
    const versions = [...samples, { labels: { a: "b" }, value: -Infinity }].map((each) => family({ samples: [each] }));
    const pages = await Array.fromAsync([...versions, family({}), family({ help: "Other." })], (each) =>
      expose([each]),
    );

    expect(pages.map((page) => page.split("\n")[2]?.replace("sealwatch_something", ""))).toEqual([
      " 1",
      " +Inf",
      " -Inf",
      '{a="b"} -Inf',
      " 1",
      " 1",
    ]);
    expect(pages.at(-1)).toContain("Other.");
  });

  it("invents no 0 for a family that has no sample", async () => {
    expect(await expose([family({ samples: [] })])).toBe("");
  });

  it("leaves nothing behind for the next page", async () => {
    await expose([family({ samples: [{ labels: { vault_node: "gone" }, value: 1 }] })]);

    expect(await expose([family({ samples: [{ labels: { vault_node: "here" }, value: 1 }] })])).not.toContain("gone");
  });
});
