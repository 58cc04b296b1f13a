import { parentPort } from "node:worker_threads";
import { compare } from "bcryptjs";

/** The message that `createCompareHash` sends to this thread. */
export type BcryptRequest = { readonly password: string; readonly hash: string };

parentPort?.on("message", ({ password, hash }: BcryptRequest) => {
  void compare(password, hash).then(
    (matches) => parentPort?.postMessage(matches),
    () => parentPort?.postMessage(false),
  );
});
