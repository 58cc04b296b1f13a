import { describeScenarios } from "./suite.ts";

// Faults during a rollback, an upgrade of each product, and a reopening.
describeScenarios("13,16,24,39");
