import { describeWith } from "../support/real.ts";
import { autoUnsealSuite, systemSuite } from "./system-suite.ts";

describeWith(["vault", "openssl"], "HashiCorp Vault's own affairs on a real cluster", () => systemSuite("vault"));

describeWith(["vault", "openssl"], "HashiCorp Vault's own affairs with auto-unseal", () => autoUnsealSuite("vault"));
