import type { DocumentPath } from "../lib/document/positions.ts";
import type { Json } from "../lib/json.ts";
import { suggestion } from "../lib/nearest.ts";
import {
  RESPONSE_PREFIX,
  choicesIn,
  enumsIn,
  fillText,
  isPlainSegment,
  placeholdersIn,
  policyPath,
  wholePlaceholder,
} from "../vocabulary/placeholders.ts";
import { inputDefault, readInputValue } from "../runbook/input-value.ts";
import { checkOutputs, checkProof, patternMistake, type Mistake } from "./check-call-responses.ts";
import { configError, type ConfigProblem } from "./check-config.ts";
import type { Config } from "./schema.ts";
import { isSecretName } from "./secret-name.ts";
import type { Call } from "./sections/calls.ts";
import { httpClientMistakes } from "./sections/http-client.ts";

/** Refuses calls that fit the schema but cannot work, or could do something else than their gate shows. */
export function checkCalls({ calls }: Pick<Config, "calls">): readonly ConfigProblem[] {
  return calls.flatMap((call, index) =>
    [...mistakesOf(call)].map(([path, message]) => configError(["calls", index, ...path], "invalid-call", message)),
  );
}

function* mistakesOf(call: Call): Generator<Mistake> {
  const [kind, second] = (["request", "http", "program"] as const).filter((key) => call[key] !== undefined);
  if (kind === undefined) yield [["name"], "this call does nothing: give it `request` (Vault), `http` or `program`"];
  if (second !== undefined) yield [[second], `\`${kind}\` is given already; a call is one request or one program`];
  yield* checkReading(call);
  yield* checkNotification(call);
  yield* checkInputs(call);
  yield* checkCallTargets(call, call, []);
  if (call.proof !== undefined) yield* checkCallTargets(call, call.proof, ["proof"]);
  yield* checkDelivery(call);
  yield* checkOutputs(call);
  yield* checkProof(call);
  yield* checkTexts(call, call.proof?.equals ?? null, ["proof", "equals"]);
  yield* checkTexts(call, call.proof?.lacks ?? null, ["proof", "lacks"]);
}

function* checkReading({ danger, request, http, proof, deliver, repeatable }: Call): Generator<Mistake> {
  if (danger !== "reading") {
    if (repeatable && proof === undefined)
      yield [["repeatable"], "only a proof can show that a call must be repeated; add `proof`, or remove this"];
    return;
  }
  const why = "a `reading` call runs without approval, also in dry runs";
  if (request !== undefined && request.method !== "GET" && request.method !== "LIST")
    yield [["request", "method"], `${why}, so it must be GET or LIST; give it another \`danger\``];
  if (http !== undefined && http.method !== "GET")
    yield [["http", "method"], `${why}, so it must be GET; give it another \`danger\``];
  if (deliver !== undefined) yield [["deliver"], `${why}, so it cannot deliver; give it another \`danger\``];
  if (proof !== undefined) yield [["proof"], "a `reading` call has no effect to prove; remove `proof`"];
}

function* checkNotification(call: Call): Generator<Mistake> {
  if (call.danger !== "notification") return;
  for (const key of ["request", "program", "deliver"] as const)
    if (call[key] !== undefined)
      yield [
        [key],
        "a notification needs no approval, so it can only be an `http` request; give this call another `danger`",
      ];
  const unread = "the run does not wait for a notification, and reads nothing from it";
  if (call.proof !== undefined) yield [["proof"], `${unread}; remove \`proof\``];
  if (Object.keys(call.outputs).length > 0) yield [["outputs"], `${unread}; remove \`outputs\``];
}

const BUILT_IN = ["cluster", "node", "address"];

function* checkInputs({ inputs }: Call): Generator<Mistake> {
  for (const [name, spec] of Object.entries(inputs)) {
    const at = ["inputs", name];
    if (BUILT_IN.includes(name) && !(name === "node" && spec.type === "node"))
      yield [at, `{${name}} is there without being declared; remove this input, or give it another name`];
    if (isSecretName(name) && spec.type === "string" && name !== "key")
      yield [
        at,
        `"${name}" looks like a secret, and gates and runs show every input; a secret header or \`deliver\` carries one`,
      ];
    yield* checkLimits(spec, at);
  }
}

function* checkLimits(spec: Call["inputs"][string], at: DocumentPath): Generator<Mistake> {
  const risk = spec.type === "string" && spec.pattern !== undefined ? patternMistake(spec.pattern) : undefined;
  const fallback = inputDefault(spec);
  const reading = risk === undefined && fallback !== undefined ? readInputValue(spec, fallback) : undefined;
  if (risk !== undefined) yield [[...at, "pattern"], risk];
  if (reading?.ok === false) yield [[...at, "default"], `the default ${reading.why}`];
}

type CallTargets = Pick<Call, "request"> & {
  readonly http?: Target | undefined;
  readonly program?: { readonly argv: readonly string[] } | undefined;
};
type Target = Omit<NonNullable<Call["http"]>, "method"> & { readonly method?: string };

function* checkCallTargets(call: Call, { request, http, program }: CallTargets, at: DocumentPath): Generator<Mistake> {
  if (request !== undefined) {
    const isRead = call.danger === "reading" || at.length > 0;
    const [message] = [...pathMistakes(call, request.path, isRead)];
    if (message !== undefined) yield [[...at, "request", "path"], message];
    yield* checkTexts(call, request.query ?? {}, [...at, "request", "query"]);
    yield* checkBody(call, request, [...at, "request", "body"]);
  }
  if (http !== undefined) yield* checkTarget(call, http, [...at, "http"]);
  for (const [index, argument] of program?.argv.entries() ?? []) {
    const [message] = [...argumentMistakes(program?.argv ?? [], index), ...valueMistakes(call, argument)];
    if (message !== undefined) yield [[...at, "program", "argv", index], message];
  }
}

/** Each value has a policy, and the token role lists them all. */
const MAX_POLICIES = 100;

/** They replace the root key, or carry key shares, root tokens or raw storage. See `Change`. */
const FORBIDDEN_PATHS = [
  "sys/rotate/root",
  "sys/rotate/recovery",
  "sys/rekey",
  "sys/rekey-recovery-key",
  "sys/generate-root",
  "sys/generate-root-token",
  "sys/generate-recovery-token",
  "sys/decode-token",
  "sys/init",
  "sys/unseal",
  "sys/raw",
  "sys/storage/raft/snapshot-force",
];

/** A GET on these makes a credential. */
const CREDENTIAL_PATHS = /^.+\/(?:creds|sts)\/[^/]+$/u;

function* pathMistakes(call: Call, path: string, isRead: boolean): Generator<string> {
  const { inputs } = call;
  if (/^(?:\/|v1\/|https?:)/u.test(path)) yield "the path begins below /v1/, like database/rotate-root/orders";
  if (path.includes("?")) yield "write the parameters after the ? under `query`";
  yield* valueMistakes(call, path);
  if (path.includes("{address}")) yield "{address} cannot be a part of a path; the request goes to the active node";
  const sample = fillText(path, () => "x").replace(/\/$/u, "");
  if (!sample.split("/").every(isPlainSegment))
    yield 'a path holds letters, digits and _ @ : = , ~ . - between single slashes, and no "..", * or +';
  const options = enumsIn(path, inputs).map((name) => (inputs[name]?.type === "enum" ? inputs[name].options : []));
  const odd = options.flat().find((option) => !isPlainSegment(option));
  if (odd !== undefined) yield `the option "${odd}" cannot be a part of a path: it must stay within one segment`;
  if (options.reduce((count, { length }) => count * length, 1) > MAX_POLICIES) {
    yield `its enums make more than ${MAX_POLICIES} paths, and each needs a policy; make one a string with a pattern`;
    return;
  }
  for (const values of choicesIn(path, inputs)) yield* reachMistakes(policyPath(path, inputs, values), isRead);
}

function* reachMistakes(reach: string, isRead: boolean): Generator<string> {
  const segments = reach.toLowerCase().split("/");
  if (segments[0] === "+") yield "its first segment would let a step choose any mount; make that input an enum";
  const forbidden = FORBIDDEN_PATHS.find((path) =>
    path.split("/").every((segment, index) => segments[index] === segment || segments[index] === "+"),
  );
  if (forbidden !== undefined)
    yield `it can lead to ${forbidden}, and sealwatch never touches the root key, key shares or raw storage; use a \`manual\` step`;
  if (isRead && CREDENTIAL_PATHS.test(reach))
    yield "each read of this path makes a new credential, so it needs a call of its own with another `danger` than reading";
}

const SHELLS = /\/(?:ba|da|z|k|a)?sh$/u;

function* argumentMistakes(argv: readonly string[], index: number): Generator<string> {
  const argument = argv[index] ?? "";
  const hasPlaceholder = placeholdersIn(argument).length > 0;
  if (index === 0 && (!argument.startsWith("/") || hasPlaceholder))
    yield "argv begins with the program's absolute path, like /usr/local/bin/clean-logs";
  if (index === 0 && /\s-/u.test(argument)) yield "no shell splits this text; make each argument an item of the list";
  if (!hasPlaceholder || argument.includes("${")) return;
  if (wholePlaceholder(argument) === undefined) yield 'a placeholder is a whole argument: write "--days", "{days}"';
  if (SHELLS.test(argv[0] ?? "") && /^-[a-z]*c$/u.test(argv[index - 1] ?? ""))
    yield "the shell would run this value as a command; put the commands into a script";
}

function* checkTarget(call: Call, target: Target, at: DocumentPath): Generator<Mistake> {
  const [message] = [...urlMistakes(target.url), ...valueMistakes(call, target.url)];
  if (message !== undefined) yield [[...at, "url"], message];
  for (const [path, mistake] of httpClientMistakes(target)) yield [[...at, ...path], mistake];
  for (const [name, value] of Object.entries(target.headers))
    if (typeof value === "string" && placeholdersIn(value).length > 0)
      yield [[...at, "headers", name], "a header takes no placeholder; put the value into the address or body"];
  yield* checkBody(call, target, [...at, "body"]);
}

function* urlMistakes(url: string): Generator<string> {
  const origin = /^https?:\/\/[^/?#\\]+/u.exec(url)?.[0];
  if (origin?.includes("{") === true) yield "a step never chooses the host; declare one call for each host";
  if (origin === undefined || !URL.canParse(url) || /[\s\\#]/u.test(url))
    yield "this must be an address like https://deploy.example/hooks/vault, without spaces or a #";
  if (origin?.includes("@") === true) yield "the gate shows the address, so it may hold no login; use a secret header";
  const names = [...(URL.parse(url)?.searchParams.keys() ?? [])];
  if (names.some((name) => name !== "key" && isSecretName(name)))
    yield "the gate shows the address, so it may hold no secret; use a secret header";
}

function* checkBody(
  call: Call,
  { method, body }: { readonly method?: string; readonly body?: Json | undefined },
  at: DocumentPath,
): Generator<Mistake> {
  if (body === undefined) return;
  if (method === "GET" || method === "LIST") yield [at, `${method} sends no body; give a \`method\` such as POST`];
  yield* checkTexts(call, body, at);
}

function* checkTexts(call: Call, value: Json, at: DocumentPath): Generator<Mistake> {
  if (typeof value === "string") {
    const [message] = [...placeholderMistakes(call, value, at[0] === "deliver")];
    if (message !== undefined) yield [at, message];
  }
  if (typeof value !== "object" || value === null) return;
  const entries = Object.entries(value);
  const [key = "", held] = entries.length === 1 ? (entries[0] ?? []) : [];
  if (held === null && (key.startsWith(RESPONSE_PREFIX) || namesOf(call).includes(key)))
    yield [at, `YAML reads this as a map; write "{${key}}" in quotes`];
  for (const [name, inner] of entries)
    yield* checkTexts(call, inner, [...at, Array.isArray(value) ? Number(name) : name]);
}

function namesOf({ inputs }: Call): readonly string[] {
  return [...Object.keys(inputs), ...BUILT_IN];
}

function* placeholderMistakes(call: Call, text: string, mayReadResponse: boolean): Generator<string> {
  for (const name of placeholdersIn(text)) {
    if (text.includes(`\${${name}}`))
      yield `write {${name.replace(/^inputs\./u, "")}} without the $: \${…} belongs to runbooks, and no variable is expanded`;
    else if (name.startsWith(RESPONSE_PREFIX) && !mayReadResponse)
      yield `{${name}} can stand only in the body of \`deliver\``;
    else if (!name.startsWith(RESPONSE_PREFIX) && !namesOf(call).includes(name))
      yield `there is no input "${name}"${suggestion(name, namesOf(call))}`;
  }
}

/** For a path, an address or an argument, where free text could change what the call does. */
function* valueMistakes(call: Call, text: string): Generator<string> {
  yield* placeholderMistakes(call, text, false);
  for (const name of placeholdersIn(text)) {
    const spec = call.inputs[name];
    if (spec?.type === "string" && spec.pattern === undefined)
      yield `any text could stand here; give the input "${name}" a pattern like "[a-z0-9-]+", or make it an enum`;
  }
}

function* checkDelivery(call: Call): Generator<Mistake> {
  const { deliver, request, repeatable, outputs } = call;
  if (deliver === undefined) return;
  if (request === undefined) yield [["deliver"], "only Vault's answer can be delivered; this call has no `request`"];
  if (repeatable)
    yield [["repeatable"], "each attempt makes another secret, so a delivery is never repeated by itself"];
  if (request !== undefined && CREDENTIAL_PATHS.test(request.path))
    yield [
      ["deliver"],
      "a leased credential expires with the token that requested it, which is revoked after the call",
    ];
  yield* checkTarget(call, deliver, ["deliver"]);
  const fields = placeholdersIn(JSON.stringify(deliver.body)).filter((name) => name.startsWith(RESPONSE_PREFIX));
  const example = deliver.wrap === undefined ? "{answer.data.secret_id}" : "{answer.wrap_info.token}";
  if (fields.length === 0)
    yield [["deliver", "body"], `nothing of Vault's answer is delivered; name a field, like "${example}"`];
  const read = [
    ...fields.map((name) => name.slice(RESPONSE_PREFIX.length)),
    ...Object.values(outputs).map(({ json }) => json),
  ];
  const isWrapped = deliver.wrap !== undefined;
  const lost = read.find((field) => field !== undefined && field.startsWith("wrap_info.") !== isWrapped);
  if (lost === undefined) return;
  yield isWrapped
    ? [["deliver", "wrap"], `a wrapped answer has no ${lost}, only fields like wrap_info.token`]
    : [["deliver", "body"], `the answer has ${lost} only with \`wrap\`; add for instance wrap: 5m`];
}
