import { CONFIG_OUTAGES } from "./config-outages.ts";
import { describeScenarios } from "./suite.ts";

describeScenarios(Object.keys(CONFIG_OUTAGES).join(","));
