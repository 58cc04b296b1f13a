import type { types } from "@slack/bolt";
import { shortList } from "../../lib/short-list.ts";
import { missingInputs, withDefaults } from "../../runbook/request/defaults.ts";
import type { Runbook } from "../../runbook/schema.ts";
import { DRILL_WARNING } from "../../runs/engine/drill-warning.ts";
import type { OpenRun } from "../../runs/engine/run.ts";
import type { VaultCluster } from "../../vault/cluster.ts";
import { buttons, context, section, type Block } from "../render/content.ts";
import { joinButton, openRunText } from "../render/joining.ts";
import { clean, code, cut, escape } from "../render/mrkdwn.ts";
import { headerText } from "../render/runbook-text.ts";
import { ACTIONS, BLOCKS, VIEWS } from "../ids.ts";
import type { MessageLocation } from "../outgoing.ts";
import { inputValue, type FormPayload } from "../payloads.ts";
import { namedBy, runField, type Group } from "./fields.ts";
import { metadataOf, modal, NO_METADATA, writePlan, type FormMetadata } from "./form.ts";
import type { Choice, Choices, Inputs } from "./inputs.ts";

/** `alertGroup` is the button's value if the form was opened from an alert's card. */
export type StartRunForm = {
  readonly runbook: Runbook;
  /** Inputs that are settled: they are shown, not asked for. */
  readonly inputs: Inputs;
  /** Initial values of the fields. */
  readonly filled?: Inputs;
  /** A warning (mrkdwn) about typed arguments that were not used. */
  readonly warning?: string | undefined;
  /** Inputs on which the alerts of the group disagree. */
  readonly choices?: Choices | undefined;
  readonly clusters: readonly VaultCluster[];
  readonly location: MessageLocation;
  readonly alertGroup: string | undefined;
  readonly how?: RunMode;
  /** The run that already does this work. */
  readonly open?: OpenRun | undefined;
  /** Digest of the runbook's text. The start is refused if the runbook has changed since the form was opened. */
  readonly digest?: string | undefined;
};

export type RunMode = { readonly dryRun: boolean; readonly drill: boolean };

export const START_TITLE = "Start a runbook";

/** Slack stores at most 3,000 characters with a modal. Inputs whose JSON is longer than this become fields again. */
const LONGEST_INPUTS = 2000;
const LONGEST_SHOWN_VALUE = 200;
const MAX_NAMED = 10;

/** Shows what the runbook is about, the settled inputs, and a field for every other input. */
export function startRunModal(form: StartRunForm): types.ModalView {
  const { runbook, clusters, choices, location, alertGroup, digest, open } = form;
  const fits = JSON.stringify(clean(form.inputs)).length <= LONGEST_INPUTS;
  const inputs = fits ? form.inputs : {};
  const filled = { ...(fits ? {} : form.inputs), ...form.filled };
  const metadata = {
    ...NO_METADATA,
    runbook: runbook.id,
    runId: open?.id ?? "",
    digest: digest === undefined ? "" : writePlan(digest),
    inputs: { ...inputs },
    alert: alertGroup ?? "",
    ...form.how,
    ...metadataOf(location),
  };
  return modal(VIEWS.startRun, { title: START_TITLE, submit: open ? "Start another" : "Start" }, metadata, [
    ...(open ? [section(openRunText(open)), buttons(joinButton(open))] : []),
    ...introBlocks(runbook, inputs),
    ...(form.warning === undefined ? [] : [section(`:warning: ${form.warning}`)]),
    ...[...(choices ?? [])].map(([name, choice]) => renderChoice(name, choice)),
    ...fields(runbook, { inputs, filled, clusters, choices }),
    runModeBlock(form.how),
    context("Checks run automatically. Any step that changes something asks for approval first."),
  ]);
}

/** The nodes of the chosen clusters, or of all clusters while none is chosen. */
export function nodeGroups(runbook: Runbook, inputs: Inputs, clusters: readonly VaultCluster[]): readonly Group[] {
  const chosen = chosenClusters(runbook, inputs);
  const narrowed = clusters.filter(({ name }) => chosen.includes(name));
  return (narrowed.length > 0 ? narrowed : clusters).map(({ name, nodes }) => ({
    label: name,
    names: nodes.map((node) => node.name),
  }));
}

export function chosenClusters(runbook: Runbook, inputs: Inputs): readonly string[] {
  return Object.entries(runbook.inputs).flatMap(([name, { type }]) => {
    const value = type === "cluster" ? inputs[name] : undefined;
    return value === undefined ? [] : [value];
  });
}

/** The digest of the runbook that the person was shown, if the form has one. */
export function readDigest({ digest }: Pick<FormMetadata, "digest">): string | undefined {
  return digest === "" ? undefined : digest.replace(/^sha256:/u, "");
}

function introBlocks(runbook: Runbook, inputs: Inputs): readonly Block[] {
  const lines = [`*${escape(runbook.title)}*`, headerText(runbook.meaning)].filter((line) => line !== "");
  const given = [...new Set([...Object.keys(runbook.inputs), ...Object.keys(inputs)])].flatMap((name) => {
    const value = inputs[name];
    return value === undefined ? [] : [`*${escape(name)}* ${cut(escape(value), LONGEST_SHOWN_VALUE)}`];
  });
  return [section(lines.join("\n")), ...(given.length === 0 ? [] : [section(given.join(" · "))])];
}

function renderChoice(name: string, { withoutRun, withRun }: Choice): Block {
  const all = [
    ...withoutRun.map((value) => code(value, 60)),
    ...withRun.map((value) => `${code(value, 60)} (has a run)`),
  ];
  return section(`Which *${escape(name)}*? The alerts name ${shortList(all, MAX_NAMED)}.`);
}

/** Nodes that an alert names come first, and among them those without a run. */
function alertsFirst(groups: readonly Group[], { withoutRun, withRun }: Choice): readonly Group[] {
  const known = groups.flatMap(({ names }) => names);
  const named = new Set([...withoutRun, ...withRun]);
  return [
    { label: "Alert, no run yet", names: withoutRun.filter((name) => known.includes(name)) },
    { label: "Alert, has a run", names: withRun.filter((name) => known.includes(name)) },
    { label: "Others", names: known.filter((name) => !named.has(name)) },
  ];
}

type FieldContext = Pick<StartRunForm, "inputs" | "clusters" | "choices"> & { readonly filled: Inputs };

function fields(runbook: Runbook, { inputs, filled, clusters, choices }: FieldContext): readonly Block[] {
  const known = withDefaults(runbook, { ...filled, ...inputs }, clusters);
  return missingInputs(runbook, inputs).flatMap((name) => {
    const input = runbook.inputs[name];
    if (input === undefined) return [];
    const groups =
      input.type === "cluster"
        ? [{ label: "Clusters", names: clusters.map((cluster) => cluster.name) }]
        : input.type === "node"
          ? nodeGroups(runbook, known, clusters)
          : [];
    const part = input.type === "node" ? blockIdSuffix(chosenClusters(runbook, filled)) : "";
    const choice = choices?.get(name);
    const offered = choice === undefined ? groups : alertsFirst(groups, choice);
    return [runField({ name, input, value: known[name], groups: offered, part })];
  });
}

/** Cut short, because Slack limits a block id to 255 characters. */
function blockIdSuffix(chosen: readonly string[]): string {
  return chosen.join("+").slice(0, 100);
}

const RUN_MODES = { dryRun: "dry-run", drill: "drill" } as const;

function runModeBlock(how: RunMode = { dryRun: false, drill: false }): Block {
  const dryRun = checkbox("Dry run", "reads and plans; changes nothing", RUN_MODES.dryRun);
  const drill = checkbox("Drill", DRILL_WARNING, RUN_MODES.drill);
  const initial = [...(how.dryRun ? [dryRun] : []), ...(how.drill ? [drill] : [])];
  return {
    type: "input",
    block_id: BLOCKS.runHow,
    optional: true,
    label: { type: "plain_text", text: "How" },
    element: {
      type: "checkboxes",
      action_id: ACTIONS.input,
      options: [dryRun, drill],
      ...(initial.length === 0 ? {} : { initial_options: initial }),
    },
  };
}

export function checkbox(text: string, description: string, value: string): types.PlainTextOption {
  return { text: { type: "plain_text", text }, description: { type: "plain_text", text: description }, value };
}

/** `value` is undefined if the field is empty. */
export type FormInput = { readonly blockId: string; readonly name: string; readonly value: string | undefined };

/** Reads the fields in the order of the runbook's inputs. */
export function readStartForm(
  runbook: Pick<Runbook, "inputs">,
  body: FormPayload,
  clusters: readonly VaultCluster[],
): readonly FormInput[] {
  const names = clusters.flatMap((cluster) => [cluster.name, ...cluster.nodes.map((node) => node.name)]);
  const blocks = Object.keys(body.view.state.values);
  return Object.entries(runbook.inputs).flatMap(([name, input]) => {
    const blockId = blocks.findLast((id) => inputNameOf(id) === name);
    if (blockId === undefined) return [];
    const value = inputValue(body, blockId);
    const all = input.type === "enum" ? input.options : names;
    return [{ blockId, name, value: value === undefined ? undefined : namedBy(value, all) }];
  });
}

/** Undefined for a block that is not a runbook's input. */
export function inputNameOf(blockId: string): string | undefined {
  const prefix = BLOCKS.runInput("");
  return blockId.startsWith(prefix) ? blockId.slice(prefix.length).split(":")[0] : undefined;
}

export function filledIn(formInputs: readonly FormInput[]): Inputs {
  return Object.fromEntries(formInputs.flatMap(({ name, value }) => (value === undefined ? [] : [[name, value]])));
}

/** If the form has no checkboxes, the values with which it was opened apply. */
export function readRunMode(body: FormPayload, metadata: Pick<FormMetadata, "dryRun" | "drill">): RunMode {
  const [state] = Object.values(body.view.state.values[BLOCKS.runHow] ?? {});
  if (state === undefined) return { dryRun: metadata.dryRun, drill: metadata.drill };
  const ticked = (state.selected_options ?? []).map(({ value }) => value);
  return { dryRun: ticked.includes(RUN_MODES.dryRun), drill: ticked.includes(RUN_MODES.drill) };
}
