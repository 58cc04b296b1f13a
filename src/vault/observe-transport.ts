import { statusCodeOf, toFailure, type Failure } from "../lib/failure.ts";
import type { VaultRequest, VaultResponse, VaultStream, VaultTransport } from "./call.ts";

/** The parts of a call that an observer may see: never its token, headers or body. */
export type ObservedCall = Pick<VaultRequest, "method" | "path" | "query"> & {
  readonly nodeName: string;
  readonly hasToken: boolean;
};

/** `statusCode` is undefined if no response came; `bytes` is the size of the body. */
export type CallEnd = {
  readonly statusCode: number | undefined;
  readonly bytes: number | undefined;
  readonly failure: Failure | undefined;
};

/** Called when a call begins. The function that it returns is called when the call ends. */
export type ObserveCall = (call: ObservedCall) => (end: CallEnd) => void;

export function observeTransport(transport: VaultTransport, observe: ObserveCall): VaultTransport {
  const begin = ({ method, path, query, token }: Pick<VaultRequest, "method" | "path" | "query" | "token">) =>
    observe({
      nodeName: transport.nodeName,
      method,
      path,
      ...(query === undefined ? {} : { query }),
      hasToken: token !== "none",
    });
  return {
    ...transport,
    request: async (request) => {
      const end = begin(request);
      return await reportEnd(transport.request(request), end, endOfResponse);
    },
    stream: async (request) => {
      const end = begin({ ...request, method: "GET" });
      const stream = await reportEnd(transport.stream(request), end);
      return { ...stream, body: counted(stream, end) };
    },
  };
}

type End = ReturnType<ObserveCall>;

async function reportEnd<T>(call: Promise<T>, end: End, endOf?: (response: T) => CallEnd): Promise<T> {
  try {
    const response = await call;
    if (endOf !== undefined) end(endOf(response));
    return response;
  } catch (error) {
    end({ statusCode: statusCodeOf(error), bytes: undefined, failure: toFailure(error) });
    throw error;
  }
}

function endOfResponse({ statusCode, text }: VaultResponse): CallEnd {
  return { statusCode, bytes: Buffer.byteLength(text), failure: undefined };
}

/** A stream ends when its reader stops, even before the last byte. */
async function* counted({ body }: VaultStream, end: End): AsyncGenerator<Uint8Array> {
  let bytes = 0;
  let failure: Failure | undefined;
  try {
    for await (const chunk of body) {
      bytes += chunk.length;
      yield chunk;
    }
  } catch (error) {
    failure = toFailure(error);
    throw error;
  } finally {
    end({ statusCode: 200, bytes, failure });
  }
}
