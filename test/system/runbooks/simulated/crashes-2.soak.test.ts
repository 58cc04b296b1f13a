import { describeRunbookTests, partOf, SHIPPED } from "./describe-part.ts";

describeRunbookTests(partOf(SHIPPED, 2), { crashEverywhere: true });
