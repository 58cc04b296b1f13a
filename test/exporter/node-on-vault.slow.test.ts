import { describeWith } from "../support/real.ts";
import { nodeSuite } from "./node-suite.ts";

describeWith(["vault", "openssl"], "what a real cluster of HashiCorp Vault reports without a token", () =>
  nodeSuite("vault"),
);
