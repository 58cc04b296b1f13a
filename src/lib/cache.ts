/**
 * Caches the first successful answer. Concurrent callers share one attempt; after a failure the next caller tries
 * again.
 */
export function onceItWorks<T>(ask: () => Promise<T>): () => Promise<T> {
  let answer: Promise<T> | undefined;
  return async () => {
    answer ??= ask();
    const mine = answer;
    return await mine.catch((error: unknown) => {
      if (answer === mine) answer = undefined;
      throw error;
    });
  };
}
