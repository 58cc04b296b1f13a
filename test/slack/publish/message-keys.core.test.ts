import { describe, expect, it } from "@jest/globals";
import { METADATA_TYPE } from "../../../src/slack/ids.ts";
import { findKeys, metadataOf, type ReadPage } from "../../../src/slack/publish/message-keys.ts";
import { checked, finished, started, T0 } from "../timeline.ts";
import { keysOf, openPublisherFixture } from "./publisher-fixture.ts";

describe("a post whose response is lost", () => {
  it.each([10, 24 * 60, -10])("is not repeated by a sender whose clock is off by %i minutes", async (minutes) => {
    let slackClock = { now: () => T0 };
    const clock = { now: () => slackClock.now() + minutes * 60_000 };
    await using press = await openPublisherFixture({ publisher: { clock } });
    slackClock = press.time.clock;

    for (const events of [[started("R1")], [...checked(), finished()]]) {
      press.slack.failNext("chat.postMessage", "after-effect");
      press.runs.append("R1", ...events);
      await press.time.pass(Math.max(0, -minutes) * 60_000);
      await press.idle();
    }

    expect(press.calls.filter(({ method }) => method === "findKeys")).toHaveLength(2);
    expect(keysOf(press.slack)).toEqual([...new Set(keysOf(press.slack))]);
  });
});

describe.each([
  ["channel", undefined],
  ["thread", "1.0"],
])("findKeys in a %s", (_kind, threadTs) => {
  const location = { channel: "C1", threadTs };

  /** One post in each second from 1000 to 3999, with that second as its key. */
  function busy() {
    const all = Array.from({ length: 3000 }, (_, index) => 1000 + index);
    const requests: unknown[] = [];
    const read: ReadPage = async ({ limit, oldest = "0", cursor = "0" }) => {
      requests.push(cursor);
      const seconds = (threadTs === undefined ? all.toReversed() : all).filter((second) => second > Number(oldest));
      const end = Number(cursor) + limit;
      return {
        messages: seconds
          .slice(Number(cursor), end)
          .map((second) => ({ ts: `${second}.0`, metadata: metadataOf([`${second}`], second * 1000) })),
        response_metadata: { next_cursor: end < seconds.length ? String(end) : "" },
      };
    };
    return { read, asked: requests };
  }

  it.each([3990, 3100])("finds every post from second %i on, and no older one", async (from) => {
    const found = await findKeys(busy().read, location, from - 0.5);

    expect([...found.keys()].toSorted()).toEqual(Array.from({ length: 4000 - from }, (_, index) => `${from + index}`));
  });

  it("does not page through the history for a recent post", async () => {
    const { read, asked: requests } = busy();

    await findKeys(read, location, 3990);

    expect(requests).toHaveLength(threadTs === undefined ? 1 : 2);
  });

  it("dates a post of 1.0.0 by Slack's clock", async () => {
    const metadata = { event_type: METADATA_TYPE, event_payload: { key: "card" } };
    const read: ReadPage = async () => ({ messages: [{ ts: "2000.1", metadata }] });

    expect([...(await findKeys(read, location, 1999))]).toEqual([["card", "2000.1"]]);
    expect([...(await findKeys(read, location, 2001))]).toEqual([]);
  });
});
