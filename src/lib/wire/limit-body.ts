import { pipeline, Readable, Transform } from "node:stream";
import { createBodyLimit } from "../body-limit.ts";

/** The request handler of a client of the AWS SDK. */
type Handler<Arguments extends unknown[], Output> = { handle: (...request: Arguments) => Promise<Output> };

/** Some 50 000 objects, for a server that ignores the page size. */
const MAX_VALUES = 1_000_000;

/** Fails larger responses with the given error. The SDK would otherwise read a body of any size into memory. */
export function limitBody<Arguments extends unknown[], Output extends { response: { body?: unknown } }>(
  handler: Handler<Arguments, Output>,
  maxBytes: number,
  tooLarge: (why: string) => Error,
): void {
  const handle = handler.handle.bind(handler);
  handler.handle = async (...request) => {
    const output = await handle(...request);
    const { body } = output.response;
    if (body instanceof Readable) output.response.body = limited(body, maxBytes, tooLarge);
    return output;
  };
}

function limited(body: Readable, maxBytes: number, tooLarge: (why: string) => Error): Readable {
  const exceeded = createBodyLimit(maxBytes, MAX_VALUES);
  const counting = new Transform({
    transform: (chunk: Buffer, _encoding, done) => {
      const why = exceeded(chunk);
      if (why === undefined) done(null, chunk);
      else done(tooLarge(why));
    },
  });
  // The reader of `counting` gets the errors of both streams.
  return pipeline(body, counting, () => undefined);
}
