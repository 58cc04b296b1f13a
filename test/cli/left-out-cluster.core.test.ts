import { describe, expect, it } from "@jest/globals";
import { call } from "./captured-io.ts";
import { startClusterFiles } from "./cluster-files.ts";

const NOWHERE = "http://127.0.0.1:1";
const PARTS = {
  clusters: [
    { name: "staging", nodes: [{ name: "vault-0", address: NOWHERE }] },
    { name: "prod", nodes: [{ name: "vault-0", adress: NOWHERE }] },
  ],
  alertmanager: { token: { env: "WEBHOOK" }, api: { urls: [NOWHERE] } },
};
const HAS_ERRORS = "cluster prod has errors in the configuration; correct the lines";

describe("a cluster that was left out for its errors", () => {
  it.each([
    { line: "status prod", says: HAS_ERRORS },
    { line: "doctor prod", says: HAS_ERRORS },
    { line: "doctor prod --hardening", says: HAS_ERRORS },
    { line: "silence add prod --reason=disk", says: HAS_ERRORS },
    { line: "snapshot inspect --from=nightly --cluster=prod", says: HAS_ERRORS },
    { line: "break-lock prod --reason=stuck", says: 'cluster "prod" is not locked' },
    { line: "doctor prd", says: 'there is no cluster "prd"; did you mean "prod"?' },
  ])("is known to $line", async ({ line, says }) => {
    await using files = await startClusterFiles(PARTS);

    const result = await call([...line.split(" "), "--config", files.config], { WEBHOOK: "canary-webhook-token-0001" });

    expect(result).toMatchObject({ code: 2, err: expect.stringContaining(says) });
  });
});
