import { everyDistinctPoint } from "./crash-plan.ts";
import { describeCrashes, SHIPPED } from "./describe-part.ts";
import { partOf } from "./part-of.ts";

describeCrashes(partOf(SHIPPED, 1), () => everyDistinctPoint);
