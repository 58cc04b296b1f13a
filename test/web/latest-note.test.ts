import { expect, it } from "@jest/globals";
import { CONFIRMED } from "../../src/runs/engine/guard.ts";
import { loaded, manual, NIGHT, pageOfRun } from "./runs.ts";

const bob = { id: "bob", name: "Bob" };

/** The part of an open run's page above its folded details. */
function unfolded(...notes: readonly string[]): string {
  const at = NIGHT + 60_000;
  const said = notes.map((text) => ({ type: "Said" as const, at, text, by: bob }));
  return String(pageOfRun(loaded([...manual, ...said]), at).body).replace(/<details id="trace"[^]*/u, "");
}

it("shows the latest note with its author, as text", () => {
  const page = unfolded("Calling the hoster", "The rack has <no> power");

  expect(page).toMatch(/Latest note, by <b>Bob<[^]*The rack has &lt;no&gt; power/u);
  expect(page).not.toContain("Calling the hoster");
});

it("does not repeat a confirmed instruction as a note", () => {
  const page = unfolded("Calling the hoster", `${CONFIRMED}: Wipe the disk`);

  expect(page).toContain("Calling the hoster");
  expect(page).not.toContain("Wipe the disk");
});
