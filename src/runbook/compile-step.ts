import { marksOf } from "./assembly/marks.ts";
import type { CompiledCheck, CompiledStep } from "./compiled.ts";
import { elementTypeOf } from "./expression/environment.ts";
import type { Names } from "./expression/expand-names.ts";
import { createFieldCompiler, type FieldCompiler } from "./field-compiler.ts";
import type { Scope, ValueType } from "./expression/types.ts";
import type { CompiledRemedy } from "./remedy.ts";
import type { CausesStep, CheckStep, DoStep, ForEachStep, ManualStep, Runbook, Step, WaitStep } from "./schema.ts";
import { calledBy, scopeOf, withResult, type Declarations, type ScopeSource } from "./scope.ts";
import { asidesOf, isEndPath, ownGoalSteps, ownSteps, type OwnStep } from "./steps.ts";

/** A compiled step with its expressions and their problems. Do NOT run it if there are problems. */
export type StepCompilation = OwnStep &
  Pick<FieldCompiler, "positions" | "lists" | "problems"> & { readonly compiled: CompiledStep };

type Scopes = { readonly before: Scope; readonly after: Scope };

/** Compiles the file's own steps, each in its scope. Included runbooks are compiled separately. */
export function compileSteps(
  runbook: Runbook,
  declarations: Declarations,
  typesOf: ScopeSource["typesOf"],
): readonly StepCompilation[] {
  const items = new Map<ForEachStep, ValueType>();
  const scopesOf = shareScopes({ runbook, declarations, items, typesOf });
  return [...ownSteps(runbook), ...ownGoalSteps(runbook)].map((own) => {
    const scopes = scopesOf(own);
    const compilation = compileStep(own, scopes, runbook);
    const { compiled } = compilation;
    // A loop comes before its steps, so the type of its items is known when they are compiled.
    if (compiled.kind === "forEach" && "forEach" in own.step)
      items.set(own.step, elementTypeOf(compiled.list.type, scopes.before));
    return compilation;
  });
}

/**
 * Declaring a scope to CEL is most of the cost of compiling, and it grows with the number of earlier steps. So a step's
 * scope has only the earlier steps that its text mentions, and steps that mention the same ones share a scope.
 */
function shareScopes(source: ScopeSource): (own: OwnStep) => Scopes {
  const shared = new Map<string, Scope>();
  const share = (key: string, make: () => Scope): Scope => {
    const scope = shared.get(key) ?? make();
    shared.set(key, scope);
    return scope;
  };
  return (own) => {
    const text = withNames(JSON.stringify(own.step), source.runbook.names ?? {});
    const before = own.before.filter(({ id }) => text.includes(id));
    const key = JSON.stringify([before.map(({ id }) => id), own.loops.map(({ id }) => id), isEndPath(own.path)]);
    const scope = share(key, () => scopeOf({ ...own, before }, source));
    const after = `${key} ${calledBy(own.step)?.name}`;
    return { before: scope, after: share(after, () => withResult(scope, own.step, source)) };
  };
}

/** Appends the expression of each name that the text mentions, directly or through other names. */
function withNames(text: string, names: Names): string {
  const identifiers = new Set(text.replaceAll(/\\[nt]/gu, " ").match(/\w+/gu));
  let mentioned = text;
  // A set also visits what is added while it is walked.
  for (const identifier of identifiers) {
    const expression = Object.hasOwn(names, identifier) ? (names[identifier] ?? "") : "";
    mentioned += expression;
    for (const inner of expression.match(/\w+/gu) ?? []) identifiers.add(inner);
  }
  return mentioned;
}

function compileStep(own: OwnStep, scopes: Scopes, runbook: Runbook): StepCompilation {
  const compiler = createFieldCompiler(own.at, runbook.names ?? {});
  const { id, title, when, onFailure, warning } = own.step;
  const asides = asidesOf(own.step).map(([key, text]) => [key, compiler.text([key], text, scopes.before)] as const);
  const common = {
    id,
    title: title === undefined ? undefined : compiler.template(["title"], title, scopes.before),
    when: when === undefined ? undefined : compiler.condition(["when"], when, scopes.before),
    onFailure,
    warning,
    ...(asides.length > 0 && { asides }),
  };
  const compiled = { ...common, ...compileKind(own.step, compiler, scopes) };
  return { ...own, compiled, positions: compiler.positions, lists: compiler.lists, problems: compiler.problems };
}

type KindOf<S> = S extends CompiledStep ? Omit<S, "id" | "title" | "when" | "onFailure" | "warning"> : never;

// oxlint-disable-next-line complexity -- one line a kind
function compileKind(step: Step, compiler: FieldCompiler, scopes: Scopes): KindOf<CompiledStep> {
  const { before } = scopes;
  if ("check" in step) return compileCheck(step, compiler, scopes);
  if ("wait" in step) return compileWait(step, compiler, scopes);
  if ("do" in step) return compileDo(step, compiler, scopes);
  if ("causes" in step) return compileCauses(step, compiler, before);
  if ("ask" in step) return { kind: "ask", text: compiler.text(["ask"], step.ask, before), answer: step.answer };
  if ("manual" in step) return compileManual(step, compiler, scopes);
  if ("include" in step)
    return { kind: "include", runbook: step.include, with: compiler.with(["with"], step.with, before) };
  if ("forEach" in step)
    return { kind: "forEach", list: compiler.list(["forEach"], step.forEach, before), as: step.as };
  return { kind: "say", say: compiler.text(["say"], step.say, before), ...compileRepeat(step, compiler, before) };
}

function compileRepeat(
  step: Step,
  compiler: FieldCompiler,
  scope: Scope,
): Pick<Extract<CompiledStep, { kind: "say" }>, "repeat"> {
  const { repeat } = marksOf(step);
  if (repeat === undefined) return {};
  const remember = Object.entries(repeat.remember ?? {}).map(
    ([name, text]) => [name, compiler.string(["repeat", "remember", name], text, scope)] as const,
  );
  return { repeat: { until: compiler.condition(["repeat", "until"], repeat.until, scope), remember } };
}

function compileCheck(step: CheckStep, compiler: FieldCompiler, { before, after }: Scopes): KindOf<CompiledStep> {
  const { expect, shows, otherwise } = step;
  return {
    kind: "check",
    call: step.check,
    with: compiler.with(["with"], step.with, before),
    expect: expect === undefined ? undefined : compiler.condition(["expect"], expect, after),
    ...compileShows(shows, compiler, after),
    otherwise:
      otherwise === undefined
        ? undefined
        : { ...otherwise, finish: otherwise.finish, say: compiler.text(["otherwise", "say"], otherwise.say, after) },
  };
}

function compileShows(
  shows: CheckStep["shows"],
  compiler: FieldCompiler,
  scope: Scope,
): Pick<CompiledCheck, "shows" | "showsNo"> {
  if (shows === undefined) return { shows: undefined, showsNo: undefined };
  if (typeof shows === "string" || Array.isArray(shows))
    return { shows: compiler.text(["shows"], shows, scope), showsNo: undefined };
  if ("both" in shows) {
    const both = compiler.text(["shows", "both"], shows.both, scope);
    return { shows: both, showsNo: both };
  }
  return {
    shows: compiler.text(["shows", "yes"], shows.yes, scope),
    showsNo: compiler.text(["shows", "no"], shows.no, scope),
  };
}

function compileWait(step: WaitStep, compiler: FieldCompiler, { before, after }: Scopes): KindOf<CompiledStep> {
  return {
    kind: "wait",
    call: step.wait,
    with: compiler.with(["with"], step.with, before),
    until: compiler.condition(["until"], step.until, after),
    progress: step.progress === undefined ? undefined : compiler.text(["progress"], step.progress, after),
    everyMs: step.every,
    timeoutMs: step.timeout,
  };
}

function compileDo(step: DoStep, compiler: FieldCompiler, { before, after }: Scopes): KindOf<CompiledStep> {
  return {
    kind: "do",
    call: step.do,
    with: compiler.with(["with"], step.with, before),
    gate: step.gate,
    shows: step.shows === undefined ? undefined : compiler.text(["shows"], step.shows, after),
  };
}

function compileCauses({ causes, none }: CausesStep, compiler: FieldCompiler, scope: Scope): KindOf<CompiledStep> {
  return {
    kind: "causes",
    rows: causes.map(({ subject, sentences }) => ({
      subject,
      ...compiler.chains(["causes", subject], sentences, scope),
    })),
    none: compiler.text(["none"], none, scope),
  };
}

function compileManual(step: ManualStep, compiler: FieldCompiler, { before, after }: Scopes): KindOf<CompiledStep> {
  const { watch, textFirst, secrets } = step;
  return {
    kind: "manual",
    textFirst: typeof textFirst === "string" ? compiler.condition(["textFirst"], textFirst, before) : textFirst,
    secrets: typeof secrets === "string" ? compiler.condition(["secrets"], secrets, before) : secrets,
    ...(step.remedy && { remedy: compileRemedy(step.remedy, compiler, before) }),
    text: compiler.text(["manual"], step.manual, before),
    commands: compiler.chains(["commands"], step.commands, before),
    upcoming: compiler.chains(["upcoming"], step.upcoming ?? [], before),
    watch:
      watch === undefined
        ? undefined
        : {
            call: watch.check,
            with: compiler.with(["watch", "with"], watch.with, before),
            until: compiler.condition(["watch", "until"], watch.until, after),
            progress:
              watch.progress === undefined ? undefined : compiler.text(["watch", "progress"], watch.progress, after),
            everyMs: watch.every,
          },
  };
}

function compileRemedy(
  remedy: NonNullable<ManualStep["remedy"]>,
  compiler: FieldCompiler,
  scope: Scope,
): CompiledRemedy {
  const { kind, when, node, outage = false, despite, irreversible, typed, follows } = remedy;
  return {
    kind,
    when: when === undefined ? undefined : compiler.condition(["remedy", "when"], when, scope),
    node: node === undefined ? undefined : compiler.template(["remedy", "node"], node, scope),
    outage: typeof outage === "string" ? compiler.condition(["remedy", "outage"], outage, scope) : outage,
    despite,
    typed: typeof typed === "string" ? compiler.condition(["remedy", "typed"], typed, scope) : typed,
    follows,
    irreversible:
      typeof irreversible === "string"
        ? compiler.template(["remedy", "irreversible"], irreversible, scope)
        : irreversible,
  };
}
