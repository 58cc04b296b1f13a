import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { newPersonalToken } from "../../../src/people/identity/personal-tokens.ts";
import { PEOPLE } from "../../support/slack-people.ts";

export const SESSION_KEY = { SESSION_KEY: "canary-session-key-of-more-than-32-characters" };

/** Writes each colleague's token, and gives the parts of a server's configuration that let them in. erin has no role. */
export async function writeColleagues(directory: string) {
  const people = [
    { name: "alice", role: "responder", slack: PEOPLE.alice },
    { name: "dave", role: "viewer" },
    { name: "erin", groups: ["guests"] },
  ].map((person) => ({ ...person, token: { file: tokenFile(directory, person.name) } }));
  for (const { token } of people) await writeFile(token.file, newPersonalToken().reveal());
  return {
    access: { people, groups: [{ name: "guests" }] },
    // Anonymous visitors may see everything else, but they must still be denied the reports.
    signIn: { sessionKey: { env: "SESSION_KEY" }, anonymous: "everything" },
  };
}

/** The name has a space, so that a printed command must quote it. */
export function tokenFile(directory: string, name: string): string {
  return join(directory, `${name}'s token`);
}

export function flagsOf({ app, directory }: { app: { address: string }; directory: string }, name: string): string[] {
  return ["--server", app.address, "--id-token-file", tokenFile(directory, name)];
}
