import { describe, expect, it } from "@jest/globals";
import { createDeferredHandler } from "../../../src/slack/transport/transport.ts";
import { serve } from "./serve.ts";

describe("the placeholder for the bot's handler", () => {
  it("makes Slack retry until the bot has started", async () => {
    const late = createDeferredHandler();
    await using served = await serve(late.handle);
    const early = await fetch(served.url, { method: "POST", body: "x" });
    expect([early.status, early.headers.get("retry-after")]).toEqual([503, "1"]);
    late.become(async (_request, response) => {
      response.writeHead(200);
      response.end("the bot");
      await Promise.resolve();
    });
    expect(await (await fetch(served.url, { method: "POST", body: "x" })).text()).toBe("the bot");
  });
});
