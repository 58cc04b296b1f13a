import { describeScenarios } from "./suite.ts";

describeScenarios("11-20");
