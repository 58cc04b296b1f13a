import { randomInt } from "node:crypto";
import { createServer } from "node:net";
import { FailureError } from "../../lib/failure.ts";

/** `to` is excluded. Stay below 32768, where the kernel assigns no ports by itself. */
export type PortRange = { readonly from: number; readonly to: number };

/*
 * Below the kernel's range for outgoing connections (from 32768 on Linux, 49152 elsewhere): a killed node needs its
 * port again, and here no connection takes it by accident in the meantime.
 */
const USUAL: PortRange = { from: 10_000, to: 12_000 };
const ATTEMPTS = 200;

/**
 * The ports handed out last. One may look free and still be taken: a node listens on its cluster port only while
 * unsealed.
 */
const recent: number[] = [];
const REMEMBERED = 200;

export async function findFreePorts(count: number, { from, to } = USUAL): Promise<number[]> {
  const found = new Set<number>();
  for (let attempt = 0; found.size < count; attempt++) {
    if (attempt >= ATTEMPTS + count) throw noPorts(count);
    const port = randomInt(from, to);
    if (recent.includes(port)) continue;
    if (recent.push(port) > REMEMBERED) recent.shift();
    if (await isFreePort(port)) found.add(port);
  }
  return [...found];
}

export async function isFreePort(port: number): Promise<boolean> {
  const server = createServer();
  return new Promise((resolve) => {
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

function noPorts(count: number): FailureError {
  return new FailureError({
    reason: "refused",
    retryable: true,
    message: `cannot find ${count} free ports on 127.0.0.1: ${ATTEMPTS} tries failed; see what listens with "ss -ltn"`,
  });
}
