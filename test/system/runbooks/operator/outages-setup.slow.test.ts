import { SETUP_OUTAGES } from "./setup-outages.ts";
import { describeScenarios } from "./suite.ts";

describeScenarios(Object.keys(SETUP_OUTAGES).join(","));
