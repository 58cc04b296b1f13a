import { describeWith } from "../support/real.ts";
import { leakedTokenSuite } from "./audit-suite.ts";

describeWith(["openbao", "openssl"], "a leaked token in the audit log of a real OpenBao", () =>
  leakedTokenSuite("openbao"),
);
