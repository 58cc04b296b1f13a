import { describeScenarios } from "./suite.ts";

// A cut link, a removed peer, a frozen and a sealed standby, and five nodes.
describeScenarios("3,20,22,25,38");
