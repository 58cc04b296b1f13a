import { expect, it } from "@jest/globals";
import { silentLogger, type LogFacts } from "../../src/lib/logger.ts";
import { createSignInLog } from "../../src/web/sign-in/failure-log.ts";

it("logs twenty failed sign-ins a minute, and counts the others in the next line", () => {
  let now = 0;
  const lines: (LogFacts | undefined)[] = [];
  const logFailure = createSignInLog(
    { ...silentLogger, warn: (_, facts) => void lines.push(facts) },
    { now: () => now },
  );

  for (let count = 0; count < 25; count++) logFailure(new Error("no"));
  now = 60_000;
  logFailure(new Error("later"));

  expect(lines).toHaveLength(21);
  expect(lines.at(-1)).toMatchObject({ why: "later", notLogged: 5 });
});
