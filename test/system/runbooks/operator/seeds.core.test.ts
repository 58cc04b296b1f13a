import { describeScenarios } from "./suite.ts";

// Both products and seals, a KMS outage, peers.json and an upgrade.
describeScenarios("2,21,40");
