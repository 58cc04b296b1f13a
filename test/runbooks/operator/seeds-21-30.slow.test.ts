import { describeScenarios } from "./suite.ts";

describeScenarios("21-30");
