import { describeRehearsals, partOf, SHIPPED } from "./describe-part.ts";

describeRehearsals(partOf(SHIPPED, 0), { crashEverywhere: false });
