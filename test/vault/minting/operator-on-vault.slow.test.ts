import { describeWith } from "../../support/real.ts";
import { operatorSuite } from "./operator-suite.ts";

describeWith(["vault"], "the credential of an approved call on a real HashiCorp Vault", () => operatorSuite("vault"));
