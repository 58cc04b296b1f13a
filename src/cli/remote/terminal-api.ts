import { readToken } from "../../lib/files/read-secret.ts";
import type { RemoteTerminal } from "../run/run-access.ts";
import { savedSignIn } from "./saved-sign-in.ts";
import { openServerApi, serverUrl, type ServerApi } from "./server-api.ts";

/** Opens the server's API with the token in `--id-token-file`, or else with the token that `sealwatch login` saved. */
export function openTerminalApi({ env, idTokenFile, ...terminal }: RemoteTerminal): ServerApi {
  const server = serverUrl(terminal.server);
  const token =
    idTokenFile === undefined
      ? savedSignIn(server, env).read
      : async () => await readToken({ file: idTokenFile }, { env });
  return openServerApi(server, env, token);
}
