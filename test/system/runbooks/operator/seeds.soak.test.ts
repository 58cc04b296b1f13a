import { describeScenarios } from "./suite.ts";

// The seeds up to 40 that the core and slow tests do not have.
describeScenarios("1,4-11,14,17,19,26,28,30-37");
