/** Runs many cheap cases in one test, which costs far less than `it.each`. A failure names its case. */
export async function forEachCase<Case extends { readonly name: string }>(
  cases: readonly Case[],
  check: (testCase: Case) => Promise<void> | void,
): Promise<void> {
  if (cases.length === 0) throw new Error("there are no cases, so the test would check nothing");
  for (const testCase of cases) {
    try {
      await check(testCase);
    } catch (error) {
      throw new Error(`failed in the case "${testCase.name}"`, { cause: error });
    }
  }
}
