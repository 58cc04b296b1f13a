import { describeScenarios } from "./suite.ts";

// The others are in seeds.core.test.ts.
describeScenarios("22-24,26-28,30");
