import { expect, it } from "@jest/globals";
import { evaluateLatency } from "../../../src/diagnosis/latency/verdict.ts";
import { summarizeInFlight } from "../../../src/diagnosis/latency/measurements.ts";
import { sysInFlightReq } from "../../../src/vault/endpoints/server.ts";
import { fixture } from "../../diagnosis/outcomes/replay.ts";
import { measured } from "./measured.ts";

it("the requests in flight on a real Vault whose database hangs are no noisy client", () => {
  const requests = sysInFlightReq.response.parse(JSON.parse(fixture("in-flight.json")));
  const at = 1000 * Math.max(...requests.map(({ startedAtSeconds }) => startedAtSeconds));
  const crowd = summarizeInFlight([{ at, requests }], { paths: ["database/"], perSecond: () => 0 });

  expect(evaluateLatency(measured({}, { crowd })).causes).toMatchObject([
    { cause: "backend", reason: expect.stringMatching(/^12 requests are waiting, mostly on database\//u) },
  ]);
});
