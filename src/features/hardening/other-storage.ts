import type { Evidence } from "./point.ts";

/** The storage's type if a node says that it is not raft. */
export function otherStorage({ nodes }: Evidence): string | undefined {
  return nodes
    .flatMap(({ seal }) => ("value" in seal ? seal.value.storageType : []))
    .find((type) => type !== "" && type !== "raft");
}
