import { describeRunbookTests, partOf, SHIPPED } from "./describe-part.ts";

describeRunbookTests(partOf(SHIPPED, 0), { crashEverywhere: true, oncePerStep: true });
