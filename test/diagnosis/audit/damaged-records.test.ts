import { expect, it } from "@jest/globals";
import { mutateJson } from "../../system/fuzz/mutate.ts";
import { createDice } from "../../support/dice.ts";
import {
  call,
  createTraffic,
  denied,
  failed,
  hashed,
  login,
  read,
  tokenOf,
  write,
  type Call,
} from "./audit-traffic.ts";

const RECORDS = [
  { ...login("app"), response: { auth: tokenOf("app", { token_ttl: 60, token_issue_time: "2026-11-22T03:02:00Z" }) } },
  { ...read("app", "database/creds/app"), response: { data: {}, secret: { lease_id: "database/creds/app/1" } } },
  {
    ...write("auth/approle/role/app/secret-id"),
    response: { data: { secret_id: hashed("s"), secret_id_ttl: 9, secret_id_num_uses: 1 } },
  },
  { ...write("auth/token/create"), response: { auth: tokenOf("child", { token_ttl: 5 }) } },
  failed(login("app")),
  failed(call("app", "update", "sys/leases/renew", { lease_id: hashed("1") })),
  write("sys/policies/acl/app", { policy: hashed("p") }),
];

it("finds and stores a failure among damaged records", async () => {
  const dice = createDice(85);
  const damaged = () =>
    Array.from(
      { length: 30 },
      () =>
        Object(
          mutateJson(dice, JSON.parse(JSON.stringify(dice.pick(RECORDS))), ["error", "data", "__proto__"]),
        ) as Call,
    );
  const deep: unknown = JSON.parse("[".repeat(50_000) + "]".repeat(50_000));
  const traffic = createTraffic();
  traffic.add(write("database/config/app", { deep }));
  traffic.repeat(60, () => [read("shop"), ...damaged()]);
  traffic.repeat(40, () => [denied(read("shop")), ...damaged()]);

  await traffic.restart(0);

  expect(traffic.failures().flatMap(({ callers }) => callers)).toContain("shop");
});
