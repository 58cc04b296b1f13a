import type { PortRange } from "../../src/demo/openbao/free-ports.ts";

export const PORT_RANGES = 8;

/** Jest runs files beside each other, each worker in a process of its own: none looks for ports where another does. */
export function portsOfWorker(): PortRange {
  const worker = Number(process.env["JEST_WORKER_ID"] ?? "1");
  const first = Number(process.env["SEALWATCH_FIRST_PORT_RANGE"] ?? "0");
  const from = 12_000 + ((first + worker - 1) % PORT_RANGES) * 2500;
  return { from, to: from + 2500 };
}
