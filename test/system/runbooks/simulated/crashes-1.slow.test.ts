import { describeRunbookTests, partOf, SHIPPED } from "./describe-part.ts";

describeRunbookTests(partOf(SHIPPED, 1), { crashEverywhere: true, oncePerStep: true });
