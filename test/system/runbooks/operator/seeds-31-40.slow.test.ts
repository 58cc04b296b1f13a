import { describeScenarios } from "./suite.ts";

// The others are in seeds.core.test.ts.
describeScenarios("31-39");
