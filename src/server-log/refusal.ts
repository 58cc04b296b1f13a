/**
 * The body of a refused push. `message` makes it a valid OTLP `Status`, and `error` is the field that every other route
 * returns.
 */
export function refusalBody(why: string): { readonly message: string; readonly error: string } {
  const message = `cannot take the log: ${why}`;
  return { message, error: message };
}
