import { describe, expect, it } from "@jest/globals";
import { showValues } from "../../../src/runs/engine/program.ts";
import type { Values } from "../../../src/runs/engine/run.ts";

describe("the text of a step that has none of its own", () => {
  it.each<[Values, string]>([
    [{ is_sealed: true, progress: 2 }, "is sealed: true · progress: 2"],
    [{ leader: "", peers: [] }, "leader: none · peers: none"],
    [{ names: ["a", null] }, "names: a, null"],
    [{ peers: [{ id: "a" }, null] }, "peers: 2"],
    [{ by_mount: { kv: 4 } }, 'by mount: {"kv":4}'],
  ])("shows %j as %s", (values, text) => {
    expect(showValues(values)).toBe(text);
  });
});
