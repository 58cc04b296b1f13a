import { describeWith } from "../support/real.ts";
import { autoUnsealSuite, systemSuite } from "./system-suite.ts";

describeWith(["openbao", "openssl"], "the system's own affairs on a real cluster", () => systemSuite("openbao"));

describeWith(["openbao", "openssl"], "the system's own affairs with auto-unseal", () => autoUnsealSuite("openbao"));
