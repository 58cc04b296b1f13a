import type { Fact } from "../fact.ts";
import { auditDevices, auditing } from "./audit.ts";
import { backups } from "./backups.ts";
import { ceremonies } from "./ceremonies.ts";
import { addresses, members } from "./members.ts";
import { namespaces } from "./namespaces.ts";
import { leaderless, progress } from "./progress.ts";
import { answers, limits, revocations } from "./requests.ts";
import { keyService, shares } from "./seal.ts";
import { servedIndex } from "./served.ts";
import { gaugeNames, product } from "./server.ts";
import { writes } from "./writes.ts";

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
  namespaces,
  product,
  progress,
  revocations,
  servedIndex,
  shares,
  writes,
};

export type Facts = { readonly [F in keyof typeof FACTS]: (typeof FACTS)[F] extends Fact<infer T> ? T : never };

export type FactName = keyof Facts;
