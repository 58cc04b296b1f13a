import { everyDistinctPoint } from "./crash-plan.ts";
import { describeCrashes, describeRunbookTests, FIXTURES } from "./describe-part.ts";

describeRunbookTests(FIXTURES);
describeCrashes(FIXTURES, () => everyDistinctPoint);
