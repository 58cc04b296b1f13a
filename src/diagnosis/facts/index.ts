import type { Fact } from "../fact.ts";
import { addresses } from "./addresses.ts";
import { answers } from "./answers.ts";
import { auditDevices } from "./audit-devices.ts";
import { auditing } from "./auditing.ts";
import { backups } from "./backups.ts";
import { ceremonies } from "./ceremonies.ts";
import { gaugeNames } from "./gauge-names.ts";
import { keyService } from "./key-service.ts";
import { leaderless } from "./leaderless.ts";
import { limits } from "./limits.ts";
import { members } from "./members.ts";
import { product } from "./product.ts";
import { progress } from "./progress.ts";
import { revocations } from "./revocations.ts";
import { shares } from "./shares.ts";
import { writes } from "./writes.ts";

/** Every fact by its name. */
export const FACTS = {
  addresses,
  answers,
  auditDevices,
  auditing,
  backups,
  ceremonies,
  gaugeNames,
  keyService,
  leaderless,
  limits,
  members,
  product,
  progress,
  revocations,
  shares,
  writes,
};

/** The value of each fact. */
export type Facts = { readonly [F in keyof typeof FACTS]: (typeof FACTS)[F] extends Fact<infer T> ? T : never };

/** One of the names of `FACTS`. */
export type FactName = keyof Facts;
