import { expect, it } from "@jest/globals";
import { isTransient, verdictOnConnection } from "../../src/cloud/cloud-failure.ts";

it.each(["UND_ERR_CONNECT_TIMEOUT", "UND_ERR_HEADERS_TIMEOUT", "UND_ERR_BODY_TIMEOUT"])(
  "a server that stops responding has timed out, and is tried again: %s",
  (code) => {
    const error = new Error("the SDK's own words", { cause: Object.assign(new Error("late"), { code }) });

    expect(verdictOnConnection(error)?.[0]).toBe("timeout");
    expect(isTransient(error)).toBe(true);
  },
);
