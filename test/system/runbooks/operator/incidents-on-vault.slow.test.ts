import { describeScenarios } from "./suite.ts";

// Each starts with another runbook. The named scenario transit-outage starts with sealed-node.
describeScenarios("12,15,18,23,27,29");
