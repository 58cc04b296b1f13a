import type { SimulatedClusterState } from "./state.ts";
import type { TokenAccess } from "./token-access.ts";

/** The steps that the key holders and their administrator take to generate a root token. */
export const ROOT_TOKEN_STEPS = ["without login", "with login", "begun", "share", "made", "revoked"] as const;
export type RootTokenStep = (typeof ROOT_TOKEN_STEPS)[number];

/** Always the same, so that a runbook test can name its accessor. */
export const GENERATED_ROOT_TOKEN = "of the key holders";

export function takeRootTokenStep(
  { system, settings }: SimulatedClusterState,
  access: TokenAccess,
  step: RootTokenStep,
): void {
  const open = system.rootGeneration;
  const { shares, threshold } = settings;
  switch (step) {
    case "without login":
    case "with login":
      return void (system.isRootGenerationOpen = step === "without login");
    case "begun":
      return void (system.rootGeneration = { nonce: settings.newId(), shares, threshold });
    case "share":
      return void (system.rootGeneration = open && { ...open, progress: (open.progress ?? 0) + 1 });
    case "made":
      system.rootGeneration = undefined;
      return access.grantRoot(GENERATED_ROOT_TOKEN);
    case "revoked":
      return access.withdraw(GENERATED_ROOT_TOKEN);
  }
}
