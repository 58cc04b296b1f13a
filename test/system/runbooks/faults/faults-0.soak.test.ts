import { describeFaultSoak } from "./describe-soak.ts";

describeFaultSoak(0);
