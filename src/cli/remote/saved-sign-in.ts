import { mkdir, rm, writeFile } from "node:fs/promises";
import { dirname, isAbsolute, join } from "node:path";
import { refusal, toFailure } from "../../lib/failure.ts";
import { readToken } from "../../lib/files/read-secret.ts";
import type { Secret } from "../../lib/secret.ts";
import type { Env } from "../settings.ts";

/** The token that `sealwatch login` got from one server. It is sent to no other. */
export type SavedSignIn = {
  readonly file: string;
  readonly read: () => Promise<Secret>;
  readonly save: (token: Secret) => Promise<void>;
  readonly remove: () => Promise<void>;
};

export function savedSignIn(server: string, env: Env): SavedSignIn {
  const state = [env["XDG_STATE_HOME"] ?? "", join(env["HOME"] ?? "", ".local/state")].find((path) => isAbsolute(path));
  if (state === undefined)
    throw refusal("cannot keep a sign-in: neither XDG_STATE_HOME nor HOME is set; set one of them");
  const file = join(state, "sealwatch", "sign-ins", encodeURIComponent(server));
  const remove = async (): Promise<void> => await rm(file, { force: true });
  return {
    file,
    read: async () =>
      await readToken({ file }, { env }).catch((error: unknown) => {
        throw toFailure(error).reason === "not-found"
          ? refusal(`you are not signed in at ${server}; run: sealwatch login --server ${server}`)
          : error;
      }),
    save: async (token) => {
      await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      // A file that is already there would keep its mode.
      await remove();
      await writeFile(file, token.reveal(), { flag: "wx", mode: 0o600 });
    },
    remove,
  };
}
