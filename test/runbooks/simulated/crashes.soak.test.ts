import { describeRunbookTests, SHIPPED } from "./describe-part.ts";

describeRunbookTests(SHIPPED, { crashEverywhere: true });
