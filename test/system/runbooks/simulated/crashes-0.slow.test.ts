import { oncePerOwnStep } from "./crash-plan.ts";
import { describeCrashes, SHIPPED } from "./describe-part.ts";
import { partOf } from "./part-of.ts";

describeCrashes(partOf(SHIPPED, 0), oncePerOwnStep);
