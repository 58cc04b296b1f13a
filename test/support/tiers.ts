/** A test file's tier is its suffix: `.test.ts`, `.core.test.ts`, `.slow.test.ts` or `.soak.test.ts`. See test/README.md. */
export function tierOf(file: string): "unit" | "core" | "slow" | "soak" {
  return (["core", "slow", "soak"] as const).find((tier) => file.endsWith(`.${tier}.test.ts`)) ?? "unit";
}

/** Set by `npm run test:all`, in which the tests of every tier take their largest sizes. */
export const FULL_RUN = process.env["SEALWATCH_TESTS"] === "all";
