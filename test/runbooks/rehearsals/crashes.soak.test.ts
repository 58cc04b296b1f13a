import { describeRehearsals, SHIPPED } from "./describe-part.ts";

describeRehearsals(SHIPPED, { crashEverywhere: true });
