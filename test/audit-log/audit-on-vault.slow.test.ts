import { describeWith } from "../support/real.ts";
import { leakedTokenSuite } from "./audit-suite.ts";

describeWith(["vault", "openssl"], "a leaked token in the audit log of a real HashiCorp Vault", () =>
  leakedTokenSuite("vault"),
);
