import { createHash, randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { toFailure } from "../../lib/failure.ts";
import { Secret } from "../../lib/secret.ts";
import type { Actor } from "../../people/access/person.ts";
import { EXIT } from "../io.ts";
import type { Cli } from "../options.ts";
import { savedSignIn } from "../remote/saved-sign-in.ts";
import { openServerApi, serverUrl } from "../remote/server-api.ts";

export type LoginOptions = { readonly server: string; readonly json: boolean };

/**
 * The person signs in with any browser, also on another device, and carries a code back. The code works only with this
 * process's verifier (PKCE). It travels from the browser to the terminal, so a link from a stranger gives them nothing.
 */
export async function login({ io, env, signal }: Cli, options: LoginOptions): Promise<number> {
  const server = serverUrl(options.server);
  const saved = savedSignIn(server, env);
  const verifier = randomBytes(32).toString("base64url");
  io.err(
    `Open this in a browser, on any device:\n\n  ${server}/sign-in/terminal/${createHash("sha256").update(verifier).digest("base64url")}\n`,
  );
  const code = (await io.ask("Type the code that it shows: ", signal))?.trim() ?? "";
  if (code === "") {
    const why = "no code was typed, so you are not signed in";
    if (options.json) io.out(JSON.stringify({ ok: false, why }));
    else io.err(`sealwatch login: ${why}`);
    return EXIT.failed;
  }
  const { token = "", expiresAt = 0 } =
    (await openServerApi(server, env).post<{ token: string; expiresAt: number }>("sign-in", { code, verifier })) ?? {};
  await saved.save(new Secret(token));
  const { name, role } = (await openServerApi(server, env, saved.read).get<Actor>("me")) ?? {};
  const until = new Date(expiresAt).toISOString();
  if (options.json) io.out(JSON.stringify({ server, name, role: role ?? null, expiresAt }));
  else
    io.out(
      `signed in at ${server} as ${name}, with ${role === undefined ? "no role" : `the role ${role}`}, until ${until}`,
    );
  if (env["SEALWATCH_SERVER"] === undefined) io.err(`To use it without --server: export SEALWATCH_SERVER=${server}`);
  return EXIT.fine;
}

/** The file is removed even if the server cannot be notified. */
export async function logout({ io, env }: Cli, options: LoginOptions): Promise<number> {
  const server = serverUrl(options.server);
  const saved = savedSignIn(server, env);
  if (!existsSync(saved.file)) {
    io.out(options.json ? JSON.stringify({ server, ended: true }) : `you are not signed in at ${server}`);
    return EXIT.fine;
  }
  const token = await saved.read();
  await saved.remove();
  const failure = await openServerApi(server, env, async () => token)
    .post("sign-out", {})
    .then(() => undefined, toFailure);
  const isSignedOut = failure === undefined || failure.reason === "denied";
  if (!isSignedOut)
    io.err(
      `sealwatch logout: ${failure.message}; the token is deleted here, but a copy of it would work until it expires`,
    );
  io.out(options.json ? JSON.stringify({ server, ended: isSignedOut }) : `signed out of ${server}`);
  return isSignedOut ? EXIT.fine : EXIT.failed;
}
