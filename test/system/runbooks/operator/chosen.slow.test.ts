import { NAMED } from "./scenario.ts";
import { describeScenarios } from "./suite.ts";

describeScenarios(process.env["SEALWATCH_OPERATOR_SEEDS"] ?? NAMED.map(({ name }) => name).join(","));
