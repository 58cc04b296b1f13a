import { describe, expect, it } from "@jest/globals";
import type { Collector } from "../../src/exporter/collector.ts";
import { createCollectors } from "../../src/exporter/registry.ts";
import { SCRAPE_FAMILIES } from "../../src/exporter/scrape-families.ts";
import { createKmsKeyCollector } from "../../src/features/kms-keys/collector.ts";
import { listedWatch, provenWatch, reportingWatch } from "../backup/fake-watch.ts";
import { collectorContract } from "../support/contracts/collector.contract.ts";
import { DOOMED, fakeKeyWatch } from "../features/kms-keys/fake-watch.ts";
import { NOW } from "./cluster-fixture.ts";

const create = (enabled?: readonly string[]): readonly Collector[] =>
  createCollectors({
    enabled,
    backups: [listedWatch(NOW), provenWatch(NOW), reportingWatch({ lastSuccess: NOW }, NOW)],
    opened: [createKmsKeyCollector(async () => [fakeKeyWatch(DOOMED)])],
  });

describe("every collector", () => {
  for (const { name } of create()) {
    collectorContract(() => {
      const [collector] = create([name]);
      if (collector === undefined) throw new Error(`cannot find collector ${name}`);
      return collector;
    });
  }

  it("has families of its own: no two declare the same name, nor one of the scrape's", () => {
    const names = [...create().flatMap(({ families }) => families), ...SCRAPE_FAMILIES].map(({ name }) => name);

    expect(new Set(names).size).toBe(names.length);
  });
});
