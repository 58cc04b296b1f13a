import { describeSteady } from "./describe-steady.ts";
import { FAILURES } from "./steady-faults.ts";

describeSteady(FAILURES);
