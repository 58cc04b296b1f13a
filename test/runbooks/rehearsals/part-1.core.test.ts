import { describeRehearsals, partOf, SHIPPED } from "./describe-part.ts";

describeRehearsals(partOf(SHIPPED, 1), { crashEverywhere: false });
