import { OUTAGES } from "./scenario.ts";
import { describeScenarios } from "./suite.ts";

describeScenarios(OUTAGES.map(({ name }) => name).join(","));
