import { describeWith } from "../support/real.ts";
import { nodeSuite } from "./node-suite.ts";

describeWith(["openbao", "openssl"], "what a real cluster of OpenBao reports without a token", () =>
  nodeSuite("openbao"),
);
