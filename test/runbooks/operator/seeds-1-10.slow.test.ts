import { describeScenarios } from "./suite.ts";

describeScenarios("1-10");
