import { describeRunbookTests, SHIPPED } from "./describe-part.ts";
import { partOf } from "./part-of.ts";

describeRunbookTests(partOf(SHIPPED, 2));
