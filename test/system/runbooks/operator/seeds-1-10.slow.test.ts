import { describeScenarios } from "./suite.ts";

// The others are in seeds.core.test.ts.
describeScenarios("1,3-10");
