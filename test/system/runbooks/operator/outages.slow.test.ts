import { PUBLIC_OUTAGES } from "./public-outages.ts";
import { describeScenarios } from "./suite.ts";

describeScenarios(Object.keys(PUBLIC_OUTAGES).join(","));
