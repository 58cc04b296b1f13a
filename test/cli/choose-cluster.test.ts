import { describe, expect, it } from "@jest/globals";
import type { ConfigSettings } from "../../src/app/load-settings.ts";
import { chooseCluster } from "../../src/cli/choose-cluster.ts";
import { textLike } from "../support/text-matchers.ts";

const settingsOf = (usable: readonly string[], broken: readonly string[] = []) =>
  ({
    config: { clusters: usable.map((name) => ({ name })) },
    leftOut: broken.map((cluster) => ({ cluster })),
  }) as unknown as ConfigSettings;

describe("the cluster of a command", () => {
  it("needs no name if it is the only one", () => {
    expect(chooseCluster(settingsOf(["prod"]), undefined)).toEqual({ name: "prod" });
  });

  it("is not the other one because the wanted one has errors", () => {
    const settings = settingsOf(["staging"], ["prod"]);

    expect(chooseCluster(settings, undefined)).toEqual(textLike("... --cluster: staging, prod"));
    expect(chooseCluster(settings, "prod")).toContain("cluster prod has errors in the configuration");
  });
});
