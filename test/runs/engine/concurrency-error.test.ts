import { describe, expect, it } from "@jest/globals";
import { ConcurrencyError } from "../../../src/runs/engine/concurrency-error.ts";
import { textLike } from "../../support/text-matchers.ts";

describe("ConcurrencyError", () => {
  it("says which run moved on, from where to where, and what to do", () => {
    const error = new ConcurrencyError("R1", 3, 5);

    expect(error.message).toEqual(textLike("... R1 ... 5 events and not 3 ..."));
    expect(error).toMatchObject({ name: "ConcurrencyError", runId: "R1", expected: 3, actual: 5 });
  });
});
