import { describeScenarios } from "./suite.ts";

describeScenarios("31-40");
