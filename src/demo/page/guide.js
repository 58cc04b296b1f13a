/* The position in the chosen tour. It survives a reload. */
import { PREPARE, TOURS } from "./tours.js";

const END = "That was the tour. Its alerts and runs have one timeline, and an incident also has a drafted post-mortem.";

let position = JSON.parse(sessionStorage.getItem("tour")) ?? { tour: Object.keys(TOURS)[0], reached: 0 };

export function chooseTour(tour) {
  position = { tour, reached: 0 };
}

/** The next instruction, with its button, the function that leaves it, or the run whose incident ends the tour. */
export function guide(whole) {
  const steps = [PREPARE, ...TOURS[position.tour]];
  if (position.reached <= 1) position.endedRuns = whole.runs.filter(({ isOpen }) => !isOpen).map(({ id }) => id);
  const state = { ...whole, runs: whole.runs.filter(({ id }) => !position.endedRuns.includes(id)) };
  // People may be faster than the guide, or take another way to the end.
  if (steps.at(-1).isOver(state)) position.reached = steps.length;
  for (const [index, { isOver }] of steps.entries())
    if (index === position.reached && isOver?.(state)) position.reached++;
  sessionStorage.setItem("tour", JSON.stringify(position));
  const { tour, reached } = position;
  const step = steps[reached];
  if (step === undefined) return { tour, place: "", text: END, runId: state.runs[0]?.id };
  return {
    tour,
    place: reached === 0 ? "" : `step ${reached} of ${steps.length - 1}`,
    text: step.text,
    button: step.button?.(state),
    advance: step.isOver === undefined ? () => (position.reached = reached + 1) : undefined,
  };
}
