import { lru } from "tiny-lru";
import { createFamilyFilter, createFamilyRules, type FamilyRules, type PassthroughConfig } from "./family-rules.ts";

/** The configuration, our own family names, and the names that collectors want. */
type RulesFor = {
  readonly config: PassthroughConfig;
  readonly reserved: readonly string[];
  readonly wanted: readonly string[];
};

/** Keeps the rules for families from one scrape to the next. */
export type RulesCache = (options: RulesFor) => (family: string) => FamilyRules;

/** Limits the cached sets of rules. Each module has one, and a reload may add more. */
const MAX_RULES = 16;

export function createRulesCache(): RulesCache {
  const known = lru<(family: string) => FamilyRules>(MAX_RULES);
  return (options) => {
    const key = JSON.stringify(options);
    const { config, reserved, wanted } = options;
    const rules =
      known.get(key) ?? createFamilyRules({ isShown: createFamilyFilter(config), reserved: new Set(reserved), wanted });
    known.set(key, rules);
    return rules;
  };
}
