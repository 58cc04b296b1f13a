/* This file runs alone. While `sys/health` is slow too, a wait may be for the CPU, and sealwatch names no cause. */
import { describeSteady } from "./describe-steady.ts";
import { SLOWDOWNS } from "./steady-faults.ts";

describeSteady(SLOWDOWNS);
