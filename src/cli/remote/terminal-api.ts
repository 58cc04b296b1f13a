import { readToken } from "../../lib/files/read-secret.ts";
import type { RemoteTerminal } from "../run/run-access.ts";
import { savedSignIn } from "./saved-sign-in.ts";
import { openServerApi, serverUrl, type ServerApi } from "./server-api.ts";

/** The API of the terminal's server, with the token of its file, or else that of `sealwatch login`. */
export function openTerminalApi({ env, idTokenFile, ...terminal }: RemoteTerminal): ServerApi {
  const server = serverUrl(terminal.server);
  const token =
    idTokenFile === undefined
      ? savedSignIn(server, env).read
      : async () => await readToken({ file: idTokenFile }, { env });
  return openServerApi(server, env, token);
}
