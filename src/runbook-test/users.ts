import type { Actor } from "../people/access/person.ts";
import type { RunbookTestFile } from "./test-file.ts";

/** The users that every test has. */
const DEFAULT_USERS: RunbookTestFile["people"] = {
  starter: { role: "responder", groups: [] },
  approver: { role: "approver", groups: [] },
  second: { role: "approver", groups: [] },
  admin: { role: "admin", groups: [] },
  viewer: { role: "viewer", groups: [] },
};

export function createUsers(people: RunbookTestFile["people"]): ReadonlyMap<string, Actor> {
  return new Map(
    Object.entries({ ...DEFAULT_USERS, ...people }).map(([name, { role, groups }]) => [
      name,
      { id: name, name: `the ${name}`, role, groups: [...groups] },
    ]),
  );
}

/** Throws for an unknown name, which `readTestFile` has ruled out. */
export function getUser(users: ReadonlyMap<string, Actor>, name: string): Actor {
  const person = users.get(name);
  if (person === undefined) throw new Error(`nobody is called ${name}`);
  return person;
}
