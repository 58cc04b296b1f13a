import { describeRunbookTests, FIXTURES } from "./describe-part.ts";

describeRunbookTests(FIXTURES, { crashEverywhere: true });
