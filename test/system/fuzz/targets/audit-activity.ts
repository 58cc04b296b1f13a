import assert from "node:assert/strict";
import { ClusterActivity } from "../../../../src/audit-log/activity/cluster-activity.ts";
import { isRecord } from "../../../../src/lib/json.ts";
import { denied, failed, login, read, userLogin, write } from "../../../diagnosis/audit/audit-traffic.ts";
import { fuzzerOf } from "../fuzz.ts";
import { mutateJson } from "../mutate.ts";

const NOW = Date.parse("2027-01-01T03:00:00Z");
const SETTINGS = { callerLabels: true, sensitivePaths: ["secret/+/root*"] };
const DICTIONARY = [
  "auth/",
  "/login/",
  "oidc",
  "password=",
  "://",
  "@tcp(",
  '\\"',
  "1 error occurred:\n\t* ",
  "eyJ",
  "`",
];
const RECORDS = [
  read("shop"),
  denied(read("shop")),
  failed(write("database/config/shop", { ttl: "1h" }), 'cannot connect to "postgres://app:pw@db/shop": EOF'),
  write("sys/auth/jwt"),
  login("shop"),
  failed(userLogin("ann")),
];

/** Clients choose much of an audit record. Whatever they put into it, its summary stays small. */
export const auditActivity = fuzzerOf({
  // The round trip drops the fields that are undefined, which a log never has.
  make: (dice) => mutateJson(dice, JSON.parse(JSON.stringify(dice.pick(RECORDS))), DICTIONARY),
  read: async (record) => {
    if (!isRecord(record)) return false;
    let now = NOW;
    const activity = new ClusterActivity({ cluster: "prod", clock: { now: () => now }, settings: () => SETTINGS });
    activity.add(record, "vault-0", now);
    now += 15_000;
    const { flows } = activity.current();
    await activity.sync({
      get: async () => undefined,
      put: async (_key, text) => assert.ok(text.length < 10_000, "the summary of one record is long"),
    });
    return flows.length > 0;
  },
});
