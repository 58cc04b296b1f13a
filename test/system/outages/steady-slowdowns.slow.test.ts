/*
 * This file runs alone, because other tests would slow `sys/health` down. sealwatch then cannot tell a slow disk or
 * network from a busy CPU, and names no cause.
 */
import { describeSteady } from "./describe-steady.ts";
import { SLOWDOWNS } from "./steady-faults.ts";

describeSteady(SLOWDOWNS);
