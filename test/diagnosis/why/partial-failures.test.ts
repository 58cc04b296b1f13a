import { describe, expect, it } from "@jest/globals";
import { createTraffic, denied, missing, read } from "../audit/audit-traffic.ts";
import { ask } from "./ask.ts";

const shop = read("shop");

/** A client that has never worked. It ranks below a client that broke, and above a failure that may be intended. */
const fresh = missing(read("fresh"));

const orderOf = async (traffic) => (await ask(traffic)).entries.map(({ callers }) => callers.join());

describe("a client that fails part of the time", () => {
  it("comes first, at whichever moment its failures begin", async () => {
    const misplaced = [];
    for (let goodRequests = 200; goodRequests < 240; goodRequests++) {
      const traffic = createTraffic();
      traffic.repeat(goodRequests, [shop], 250);
      traffic.repeat(40, [denied(shop), fresh, shop], 500);
      if ((await orderOf(traffic))[0] !== "shop") misplaced.push(goodRequests);
    }

    expect(misplaced).toEqual([]);
  });

  it("comes first although it has failed once before", async () => {
    const traffic = createTraffic();
    traffic.repeat(120, (turn) => [turn === 30 ? denied(shop) : shop]);
    traffic.repeat(20, [denied(shop), fresh, shop]);

    expect(await orderOf(traffic)).toEqual(["shop", "fresh"]);
  });

  it("comes later if it fails about as often as it did before", async () => {
    const traffic = createTraffic();
    traffic.repeat(120, (turn) => [turn % 4 === 3 ? denied(shop) : shop]);
    traffic.repeat(30, (turn) => [fresh, turn % 3 === 1 ? denied(shop) : shop]);

    expect(await orderOf(traffic)).toEqual(["fresh", "shop"]);
  });
});
