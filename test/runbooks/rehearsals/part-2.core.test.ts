import { describeRehearsals, partOf, SHIPPED } from "./describe-part.ts";

describeRehearsals(partOf(SHIPPED, 2), { crashEverywhere: false });
