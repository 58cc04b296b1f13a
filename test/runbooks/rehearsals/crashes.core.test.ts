import { describeRehearsals, FIXTURES } from "./describe-part.ts";

describeRehearsals(FIXTURES, { crashEverywhere: true });
