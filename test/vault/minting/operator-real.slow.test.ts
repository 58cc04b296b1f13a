import { describeWith } from "../../support/real.ts";
import { operatorSuite } from "./operator-suite.ts";

describeWith(["openbao"], "the credential of an approved call on a real OpenBao", () => operatorSuite("openbao"));
