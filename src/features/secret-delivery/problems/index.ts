import { injectorFailing } from "./injector-failing.ts";
import { secretStoreFailing } from "./secret-store-failing.ts";
import { secretsNotSynced } from "./secrets-not-synced.ts";

export const PROBLEMS = [injectorFailing, secretStoreFailing, secretsNotSynced];
