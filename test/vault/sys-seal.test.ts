import { describe, expect, it, jest } from "@jest/globals";
import { FailureError } from "../../src/lib/failure.ts";
import type { VaultTransport } from "../../src/vault/call.ts";
import { sealNode } from "../../src/vault/endpoints/seal.ts";

const DENIED = new FailureError({ reason: "denied", retryable: false, message: "403" });

describe("a seal that is denied", () => {
  it("is requested again, because the node may not have heard of a new token yet", async () => {
    const request = jest.fn(async () => ({})).mockRejectedValueOnce(DENIED);
    await sealNode({ request } as unknown as VaultTransport);
    expect(request).toHaveBeenCalledTimes(2);
  });

  it("fails at the third denial", async () => {
    const request = jest.fn(async () => ({})).mockRejectedValue(DENIED);
    await expect(sealNode({ request } as unknown as VaultTransport)).rejects.toBe(DENIED);
    expect(request).toHaveBeenCalledTimes(3);
  });
});
