import { readdir } from "node:fs/promises";
import { describe, expect, it } from "@jest/globals";
import { createCollectors } from "../../src/exporter/registry.ts";
import { FEATURES } from "../../src/features/index.ts";

const COLLECTORS = new URL("../../src/exporter/collectors/", import.meta.url);
const backups = [] as const;

describe("createCollectors", () => {
  it("lists the collectors of the folder by the names of their files, and those of the features", async () => {
    const ofFeatures = FEATURES.flatMap(({ collectors = [] }) => collectors.map(({ name }) => `${name}.ts`));
    const files = [...(await readdir(COLLECTORS)), ...ofFeatures];

    const names = createCollectors({ backups }).map(({ name }) => `${name}.ts`);

    expect(names.toSorted()).toEqual(files.toSorted());
  });

  it("gives only the enabled collectors, in the order of the page", () => {
    const names = createCollectors({ backups, enabled: ["leases", "node"] }).map(({ name }) => name);

    expect(names).toEqual(["node", "leases"]);
  });
});
