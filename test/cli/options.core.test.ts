import { execFile } from "node:child_process";
import { copyFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "@jest/globals";
import { terminalUser } from "../../src/app/system.ts";
import { attemptId, T0, toAttempted, toGate, toManual } from "../runs/engine/run-specification.ts";
import { shippedFile } from "../support/shipped-files.ts";
import { startClusterFiles, type ClusterFiles } from "./cluster-files.ts";
import { keepRuns } from "./stored-runs.ts";
import type { Line, CommandResult } from "./lines-process.ts";
import { startSlackFiles, TOKENS } from "./slack-files.ts";

/*
 * Every option of every command, by the real program: each case says what the option changes in what comes out. The list of options is the
 * program's own, so that an option without a case fails here.
 */

/** The line with the option shows something, and the line without it does not. */
type Case = Omit<Line, "args"> & {
  readonly without?: string;
  readonly with: string;
  readonly shows: RegExp | ((captured: CommandResult) => boolean);
};

const CHANGES = "changes --config=audited.yaml";
const SEARCH = "audit-log search --file audit.log";
const DRILL = "drill restore --from nightly";
const FETCH = "snapshot fetch --config=backups.yaml c.snap";
const LOGIN = "policy kubernetes-auth --config=login.yaml --service-account=watch/sealwatch";
/** test/cli/init has what it writes. */
const INIT = "init --out=empty";
const STALE = "run stale-backup cluster=prod destination=nightly";
const isJson = ({ out }: CommandResult): boolean => {
  try {
    return typeof JSON.parse(out) === "object";
  } catch {
    return false;
  }
};

/** Answers to a run with what they must be given, each to a run of its own. */
const ANSWERS: Readonly<Record<string, string>> = {
  approve: "approve approve",
  reject: "reject reject --reason no",
  answer: "answer answer yes",
  confirm: "confirm confirm",
  retry: "retry retry",
  reopen: "reopen reopen",
  "change-answer": "change-answer change-answer",
  skip: "skip skip --reason no",
  "mark-done": "mark-done mark-done --reason no",
  abort: "abort abort --reason no",
  extend: "extend note",
  join: "join note",
  "call-help": "call-help note",
  "take-over": "take-over take-over",
  note: "note note dark",
  "hand-over": "hand-over hand-over --to carol",
  attach: "attach attach values",
  "break-lock": "break-lock prod --reason no",
};
const REPORTS = { status: "status", expiry: "expiry", changes: "changes", why: "why" };
const PRINTING: Readonly<Record<string, string>> = {
  ...REPORTS,
  doctor: "doctor",
  "run verify": "run verify kept",
  "run export": "run export kept",
  incidents: "incidents",
  runs: "runs",
  locks: "locks",
  policy: "policy exporter",
  "slack check": "slack check --config slack.yaml",
  "audit-log search": SEARCH,
};
const SILENCES: Readonly<Record<string, string>> = {
  "silence list": "silence list",
  "silence add": "silence add prod --reason=x",
  "silence remove": "silence remove 1",
};
const OF_PEOPLE: Readonly<Record<string, string>> = { ...SILENCES, mcp: "mcp" };
const { "break-lock": _local, ...REMOTE_ANSWERS } = ANSWERS;
const REMOTE: Readonly<Record<string, string>> = {
  ...REMOTE_ANSWERS,
  ...REPORTS,
  ...SILENCES,
  run: STALE,
  "run export": "run export kept",
  follow: "follow follow",
  incidents: "incidents",
  runs: "runs",
  login: "login",
  logout: "logout",
};
/** Alertmanager is not there, so what passes the checks fails when it is sent. */
const SILENCE = "silence add prod --config=silences.yaml";
/** In this order: upkeep.yaml gets its store from the backup. */
const UPKEEP: Readonly<Record<string, string>> = {
  "store backup": "store backup copy.db",
  "store restore": "store restore copy.db --config=upkeep.yaml",
  "store prune": "store prune --older-than=1d --config=upkeep.yaml",
  "snapshot retention": "snapshot retention --config=upkeep.yaml",
};
const CONFIGURED: Readonly<Record<string, string>> = {
  ...ANSWERS,
  ...PRINTING,
  ...UPKEEP,
  serve: "serve",
  run: STALE,
  follow: "follow follow",
  ...OF_PEOPLE,
  "slack manifest": "slack manifest",
  "audit-log search": `${SEARCH} --hash-of values --device a`,
};

const eachOf = (lines: Readonly<Record<string, string>>, option: string, make: (line: string) => Case) =>
  Object.fromEntries(Object.entries(lines).map(([command, line]) => [`${command} ${option}`, make(line)]));

const cases: Readonly<Record<string, Case>> = {
  "--version": { without: "--help", with: "--version", shows: ({ out }) => /^\d+\.\d+\.\d+\n$/u.test(out) },
  ...eachOf(CONFIGURED, "--config", (line) => ({ with: `${line} --config missing.yaml`, shows: /missing\.yaml/u })),
  ...eachOf(ANSWERS, "--id-token-file", (line) => ({ with: `${line} --id-token-file no-token`, shows: /no-token/u })),
  ...eachOf({ ...ANSWERS, ...PRINTING }, "--json", (line) => ({
    without: line,
    with: `${line} --json`,
    shows: isJson,
  })),

  ...eachOf(REMOTE, "--server", (line) => ({ with: `${line} --server=http://far.example`, shows: /https/u })),
  ...eachOf(SILENCES, "--json", (line) => ({ without: line, with: `${line} --json`, shows: isJson })),
  ...eachOf(SILENCES, "--id-token-file", (line) => ({
    with: `${line} --config=silences.yaml --id-token-file no-token`,
    shows: /no-token/u,
  })),
  "call-help --to": { with: "call-help note --to=karol", shows: /"karol"/u },
  "call-help --escalate": { with: "call-help note --escalate --config=slack.yaml", shows: /escalateTo/u },
  "call-help --reason": { with: `call-help note --reason=hvs.${"Canary0".repeat(13)}`, shows: /leaked/u },
  "silence add --node": { with: `${SILENCE} --reason=x --node=vault-9`, shows: /no node "vault-9"/u },
  "silence add --alert": { with: `${SILENCE} --reason=x --alert=hvs.${"Canary0".repeat(13)}`, shows: /leaked/u },
  "silence add --label": { with: `${SILENCE} --reason=x --label=a=hvs.${"Canary0".repeat(13)}`, shows: /leaked/u },
  "silence add --all": { with: `${SILENCE} --reason=x --all`, shows: /needs --alert/u },
  "silence add --for": { with: `${SILENCE} --reason=x --for=1s`, shows: /from 1m/u },
  "silence add --reason": { with: `${SILENCE} --reason=`, shows: /say why/u },
  "mcp --id-token-file": { with: "mcp --id-token-file no-token", shows: /no-token/u },
  "login --json": { with: "login --json --server=http://127.0.0.1:1", typed: [""], shows: isJson },
  "logout --json": { with: "logout --json --server=http://127.0.0.1:1", shows: isJson },
  ...eachOf({ ...REPORTS, runs: "runs" }, "--id-token-file", (line) => ({
    with: `${line} --server=http://127.0.0.1:1 --id-token-file no-token`,
    shows: /no-token/u,
  })),
  "status --watch": { without: "status", with: "status --watch", until: "as of", shows: /^as of/mu },
  "status --login": {
    without: "status --config=login.yaml",
    with: "status --config=login.yaml --login",
    shows: ({ out }) => !out.includes("does not log in"),
  },
  ...Object.fromEntries(
    ["approver", "name", "node", "prometheus", "alertmanager", "slack-channel", "listen", "external-url", "helm"].map(
      (flag) => [
        `init --${flag}`,
        { without: INIT, with: `${INIT} --${flag}=?`, shows: new RegExp(`cannot use --${flag}:`, "u") },
      ],
    ),
  ),
  "init --exporter-only": { with: `${INIT} --exporter-only --break-glass`, shows: /leave out --break-glass/u },
  "init --backups": { without: INIT, with: `${INIT} --backups=ftp://a`, shows: /cannot use --backups/u },
  "init --backup-interval": { without: INIT, with: `${INIT} --backup-interval=1d`, shows: /needs --backups/u },
  "init --client-address": { without: INIT, with: `${INIT} --client-address=?`, shows: /cannot use --client-address/u },
  "init --log-shipper": { without: INIT, with: `${INIT} --log-shipper=x`, shows: /syslog-ng/u },
  "init --no-direct-messages": { without: INIT, with: `${INIT} --no-direct-messages`, shows: /needs --slack-channel/u },
  "init --watch-only": {
    with: "init --out=watching --name=prod --approver=alice --node=a=https://a.example --watch-only",
    shows: /only watches/u,
  },
  "init --break-glass": {
    with: "init --out=alone --name=prod --approver=alice --node=a=https://a.example --break-glass",
    shows: /Break-glass is on/u,
  },
  "init --image": { without: INIT, with: `${INIT} --image=x`, shows: /add --helm/u },
  "init --pod-namespace": { without: INIT, with: `${INIT} --pod-namespace=x`, shows: /add --helm/u },
  "init --prometheus-config": { with: `${INIT} --helm=x --prometheus-config=x`, shows: /leave out/u },
  "init --alertmanager-config": { with: `${INIT} --helm=x --alertmanager-config=x`, shows: /leave out/u },
  "init --out": { without: "init", with: INIT, shows: /--approver is missing/u },
  "follow --details": {
    without: "follow kept",
    with: "follow kept --details",
    until: "when it is done",
    shows: /Escalation/u,
  },
  "follow --json": { with: "follow kep --json", shows: isJson },
  "alerts --json": { without: "alerts --list", with: "alerts --list --json", shows: isJson },
  "slack manifest --json": { without: "slack manifest", with: "slack manifest --json", shows: isJson },
  "runbook new --json": { with: "runbook new c --title t --kind look --directory new --json", shows: isJson },
  "run export --postmortem": {
    without: "run export kept",
    with: "run export kept --postmortem",
    shows: /Follow-ups/u,
  },
  "incidents --postmortem": { without: "incidents kept", with: "incidents kept --postmortem", shows: /Follow-ups/u },
  "incidents --status-update": {
    without: "incidents kept",
    with: "incidents kept --status-update",
    shows: /Vault status/u,
  },
  "incidents --id-token-file": {
    with: "incidents --server=http://127.0.0.1:1 --id-token-file no-token",
    shows: /no-token/u,
  },

  "serve --web-config-file": { with: "serve --web-config-file no-logins.yaml", shows: /no-logins\.yaml/u },
  "serve --listen": { with: "serve --listen 9411", shows: /cannot use --listen/u },
  "serve --backups": {
    without: "serve",
    with: "serve --backups .",
    until: "listens on",
    get: "/metrics",
    shows: ({ page }) => page.includes('destination="default"'),
  },
  "serve --backup-interval": {
    without: "serve --backups .",
    with: "serve --backups . --backup-interval 6h",
    until: "listens on",
    get: "/metrics",
    shows: ({ page }) => /^sealwatch_backup_interval_seconds\{.*\} 21600$/mu.test(page),
  },
  "serve --health-listen": { with: "serve --health-listen 9411", shows: /"9411": it is not host:port/u },
  "serve --allowed-hosts": {
    without: "serve --allowed-hosts=other.example.org",
    with: "serve --allowed-hosts=vault.example.org",
    until: "listens on",
    get: "/exporter",
    host: "vault.example.org",
    shows: ({ page }) => page.includes("need loopback or a credential"),
  },
  "serve --compat-metrics": {
    without: "serve",
    with: "serve --compat-metrics",
    until: "listens on",
    get: "/metrics",
    shows: ({ page }) => /^vault_up\b/mu.test(page),
  },
  "demo --port": {
    with: "demo --port=0",
    until: "or Ctrl-C",
    shows: ({ out }) => /^metrics: http:\/\/127\.0\.0\.1:(?!9410)\d+/mu.test(out),
  },
  "demo --tour": { without: "demo --port=0", with: "demo --tour", until: "vault: a", shows: /03:0\d {2}/u },
  "demo --upgrade-bin": { with: "demo --port=0 --upgrade-bin /nowhere/bao", shows: /needs --vault-bin/u },
  "demo --vault-bin": { with: "demo --port=0 --vault-bin /nowhere/bao", shows: /\/nowhere\/bao/u },

  "doctor --hardening": { without: "doctor", with: "doctor --hardening", shows: /snapshots-elsewhere/u },
  "doctor --test-alert": { without: "doctor", with: "doctor --test-alert", shows: /test-alert +not sent/u },
  "doctor --token-file": { without: "doctor --hardening", with: "doctor --token-file no-token", shows: /no-token/u },

  "alerts --all": { without: "alerts --list", with: "alerts --list --all", shows: /^VaultKmsKeyDisabled /mu },
  "alerts --list": { without: "alerts", with: "alerts --list", shows: /^ALERT +SEVERITY/mu },
  "alerts --out": { without: "alerts --list", with: "alerts --out rules", shows: /written to rules/u },
  "alerts --set": { without: "alerts --list", with: "alerts --list --set leases=7", shows: /leases=7$/mu },
  "alerts --url": { with: "alerts --url=nowhere", shows: /cannot use --url/u },
  "alerts --config": { with: "alerts --config=missing.yaml", shows: /missing\.yaml/u },
  "alerts --speed": { without: "alerts --list", with: "alerts --list --speed 60", shows: / 1440s/u },

  "run --id-token-file": { with: `${STALE} --id-token-file no-token`, shows: /no-token/u },
  "run --dry-run": {
    without: STALE,
    with: `${STALE} --dry-run`,
    until: "journalctl",
    shows: ({ code }) => code === 0,
  },
  "run --drill": {
    without: `${STALE} --json`,
    with: `${STALE} --json --drill`,
    until: "journalctl",
    shows: ({ out }) => /"drill": true/u.test(out),
  },
  "run --json": { without: STALE, with: `${STALE} --json`, until: "journalctl", shows: isJson },
  "run verify --file": { with: "run verify --file no-export.json", shows: /no-export\.json/u },
  "run verify --head": {
    without: "run verify kept",
    with: "run verify kept --head 0123456789ab",
    shows: ({ code }) => code === 1,
  },
  "run export --format": { without: "run export kept", with: "run export kept --format=json", shows: isJson },
  "run export --output": {
    without: "run export kept",
    with: "run export kept --output kept.md",
    shows: /written to kept\.md/u,
  },
  "follow --id-token-file": {
    with: "follow follow --id-token-file no-token",
    typed: ["confirm-manual"],
    until: "no-token",
    shows: /no-token/u,
  },
  "runs --limit": { without: "runs", with: "runs --limit=1", shows: ({ out }) => out.trim().split("\n").length === 2 },

  "approve --phrase": { without: "approve gate1", with: "approve gate1 --phrase=prod", shows: /bob approved/u },
  "approve --plan": { with: "approve gate2 --phrase=prod --plan=0123456789ab", shows: /plan/u },
  "approve --break-glass": {
    without: "approve gate3 --phrase=prod",
    with: "approve gate4 --phrase=prod --break-glass",
    shows: ({ code }) => code === 2,
  },
  "approve --reason": {
    without: "approve gate5 --phrase=prod --break-glass",
    with: "approve gate5 --phrase=prod --break-glass --reason=asleep",
    shows: /bob approved .* break-glass/u,
  },
  "retry --reason": { without: "retry R1", with: "retry R1 --reason=seen", shows: /bob asked .* again/u },
  ...Object.fromEntries(
    ["reject gate6", "skip manual1", "mark-done R1", "abort manual2", "break-lock prod"].map((line) => [
      `${line.split(" ")[0]} --reason`,
      {
        without: line,
        with: `${line} --reason=why`,
        shows: ({ err }: CommandResult) => !err.includes("required option"),
      },
    ]),
  ),
  "hand-over --to": { with: "hand-over manual3 --to=nobody-here", shows: /nobody-here/u },
  "attach --name": {
    without: "attach manual3 values",
    with: "attach manual3 values --name=evidence",
    shows: /^evidence: /mu,
  },

  "runbook new --title": { without: "runbook new a", with: "runbook new a --title t", shows: /--kind must be/u },
  "runbook new --kind": { with: "runbook new a --title t --kind manual", shows: /--work is missing/u },
  "runbook new --work": { with: "runbook new a --title t --kind look --work w", shows: /--work is only for/u },
  "runbook new --action": { with: "runbook new a --title t --action none", shows: /--action must be one of/u },
  "runbook new --approvals": {
    with: "runbook new a --title t --action vault.step-down --approvals 9",
    shows: /--approvals must be a number/u,
  },
  "runbook new --alert": {
    with: `runbook new a --title t --kind look --alert ${"A".repeat(501)}`,
    shows: /--alert is longer/u,
  },
  "runbook new --example": { with: "runbook new a --title t --kind look --example a=b", shows: /--example is only/u },
  "runbook new --config": { with: "runbook new a --config missing.yaml", shows: /missing\.yaml/u },
  "runbook new --directory": { with: "runbook new b --title t --kind look --directory new", shows: /new.b\.yaml/u },
  "runbook list --config": { with: "runbook list --config missing.yaml", shows: /missing\.yaml/u },
  "runbook list --json": { without: "runbook list", with: "runbook list --json", shows: isJson },
  "runbook show --config": { with: "runbook show stale-backup --config missing.yaml", shows: /missing\.yaml/u },
  "runbook show --full": {
    without: "runbook show stale-backup",
    with: "runbook show stale-backup --full",
    shows: /Uses `vault\.leader`/u,
  },
  "runbook show --json": {
    without: "runbook show stale-backup",
    with: "runbook show stale-backup --json",
    shows: isJson,
  },
  "runbook lint --config": {
    without: "runbook lint books",
    with: "runbook lint books --config=missing.yaml",
    shows: /missing.yaml:1:1/u,
  },
  "runbook lint --json": { without: "runbook lint books", with: "runbook lint books --json", shows: isJson },
  "runbook lint --sarif": { without: "runbook lint books", with: "runbook lint books --sarif", shows: /sarif-schema/u },
  "runbook test --only": { with: "runbook test books --only=urgent", shows: /^1 test\(s\), 0 failed/mu },
  "runbook test --config": {
    without: "runbook test books --only=urgent",
    with: "runbook test books --only=urgent --config=nowhere.yaml",
    shows: ({ out, err }) => /nowhere\.yaml.*cannot be read/u.test(`${out}${err}`),
  },
  "runbook test --crash-everywhere": {
    without: "runbook test books --only=urgent",
    with: "runbook test books --only=urgent --crash-everywhere",
    shows: /sealwatch was killed \d+ times/u,
  },
  "runbook test --coverage": {
    without: "runbook test books --only=urgent",
    with: "runbook test books --only=urgent --coverage",
    shows: ({ code }) => code === 1,
  },
  "runbook test --json": {
    without: "runbook test books --only=urgent",
    with: "runbook test books --only=urgent --json",
    shows: isJson,
  },
  "policy --service-account": { with: LOGIN, shows: /\(binding_of \S+ sealwatch watch\)/u },
  "policy --audience": { without: LOGIN, with: `${LOGIN} --audience=vault`, shows: /audience=vault/u },
  "policy --cluster": { with: `${LOGIN} --cluster=prodd`, shows: /did you mean "prod"/u },
  "snapshot inspect --from": { with: "snapshot inspect --from=nowhere", shows: /nowhere: there is no such dest/u },
  "snapshot inspect --cluster": { with: "snapshot inspect --from=a --cluster=prodd", shows: /did you mean "prod"/u },
  "snapshot inspect --config": { with: "snapshot inspect --from=a --config=missing.yaml", shows: /missing\.yaml/u },
  ...eachOf(UPKEEP, "--json", (line) => ({ with: `${line} --json`, shows: isJson })),
  "store restore --in-place": {
    without: "store restore --config=upkeep.yaml",
    with: "store restore --config=upkeep.yaml --in-place",
    shows: /approvals are void/u,
  },
  "store prune --older-than": { without: "store prune", with: "store prune --older-than=1d", shows: /Deleted 0 runs/u },
  "store prune --dry-run": { with: "store prune --older-than=1d --dry-run", shows: /Would delete/u },
  "snapshot retention --cluster": { with: "snapshot retention --cluster=prd", shows: /there is no cluster "prd"/u },
  "snapshot retention --from": {
    with: "snapshot retention --config=upkeep.yaml --from=x",
    shows: /no destination "x"/u,
  },
  "snapshot save --cluster": { with: "snapshot save --cluster prd", shows: /there is no cluster "prd"/u },
  "snapshot save --to": { with: "snapshot save --to nowhere", shows: /prod has no destination "nowhere"/u },
  "snapshot save --config": { with: "snapshot save --config missing.yaml", shows: /missing\.yaml/u },
  "snapshot save --json": { without: "snapshot save a.snap", with: "snapshot save a.snap --json", shows: isJson },
  "snapshot fetch --cluster": {
    with: "snapshot fetch --cluster=prodd c.snap",
    shows: /no cluster "prodd"; did you mean/u,
  },
  "snapshot fetch --config": { with: "snapshot fetch --config=missing.yaml c.snap", shows: /missing\.yaml/u },
  "snapshot fetch --from": { with: `${FETCH} --from=away`, shows: /in "away": no destination has this name/u },
  "snapshot fetch --snapshot": { without: FETCH, with: `${FETCH} --snapshot=b.snap`, shows: /there is no b\.snap/u },
  "snapshot fetch --json": { without: FETCH, with: `${FETCH} --json`, shows: isJson },
  "snapshot inspect --json": {
    without: "snapshot inspect values",
    with: "snapshot inspect values --json",
    shows: isJson,
  },
  "drill restore --from": { with: "drill restore --from nowhere", shows: /no backup destination "nowhere"/u },
  "drill restore --cluster": { with: `${DRILL} --cluster prodd`, shows: /did you mean "prod"/u },
  "drill restore --snapshot": { with: `${DRILL} --snapshot=`, shows: /--snapshot is empty/u },
  "drill restore --report": { with: `${DRILL} --report nowhere/drill.md`, shows: /report nowhere.drill\.md/u },
  "drill restore --config": { with: `${DRILL} --config missing.yaml`, shows: /missing\.yaml/u },
  "drill restore --json": { without: DRILL, with: `${DRILL} --json`, shows: isJson },
  "config check --config": { with: "config check --config missing.yaml", shows: /missing\.yaml/u },
  "config check --json": { without: "config check", with: "config check --json", shows: isJson },
  "docs --check": { with: "docs --check", shows: /file\(s\) not current/u },

  "slack manifest --mode": {
    without: "slack manifest",
    with: "slack manifest --mode=http --url=https://x.example",
    shows: /request_url/u,
  },
  "slack manifest --url": {
    with: "slack manifest --mode=http --url=https://watch.example",
    shows: /https:\/\/watch\.example/u,
  },
  "slack manifest --channels": {
    without: "slack manifest",
    with: "slack manifest --channels=private",
    shows: /groups:/u,
  },

  "audit-log search --file": { with: "audit-log search --file=no.log", shows: /no\.log/u },
  "audit-log search --from": { without: SEARCH, with: `${SEARCH} --from=2026-01-02T00:00:00Z`, shows: /^1 request/mu },
  "audit-log search --to": { without: SEARCH, with: `${SEARCH} --to=2026-01-02T00:00:00Z`, shows: /^1 request/mu },
  "audit-log search --path": { without: SEARCH, with: `${SEARCH} --path=sys/`, shows: /^1 request/mu },
  "audit-log search --operation": { without: SEARCH, with: `${SEARCH} --operation=update`, shows: /^1 request/mu },
  "audit-log search --display-name": { without: SEARCH, with: `${SEARCH} --display-name=ci`, shows: /^1 request/mu },
  "audit-log search --entity": { without: SEARCH, with: `${SEARCH} --entity=e1`, shows: /^1 request/mu },
  "audit-log search --accessor": {
    without: SEARCH,
    with: `${SEARCH} --accessor=hmac-sha256:aaaaaaaaaaaa`,
    shows: /^1 request/mu,
  },
  "audit-log search --failed": { without: SEARCH, with: `${SEARCH} --failed`, shows: /--failed leaves out/u },
  "why --cluster": { with: "why --cluster=nowhere", shows: /nowhere/u },
  "why --policies": { without: "why secret/db", with: "why --policies=shop secret/db", shows: /VAULT_ADDR/u },
  "why --operation": { without: "why secret/db", with: "why --operation=list secret/db", shows: /needs --policies/u },
  "changes --from": { with: "changes --from=soon", shows: /--from takes a time/u },
  "changes --to": { with: "changes --from=1h --to=2h", shows: /must be before --to/u },
  "changes --path": { without: CHANGES, with: `${CHANGES} --path=auth/`, shows: /No change was found/u },
  "changes --caller": { without: CHANGES, with: `${CHANGES} --caller=web`, shows: /No change was found/u },
  "changes --event": { with: "changes --event=root", shows: /one of root-token/u },
  "changes --limit": { with: "changes --limit=0", shows: /--limit takes a number/u },
  "audit-log search --paths": { without: SEARCH, with: `${SEARCH} --paths`, shows: /secret\/app/u },
  "audit-log search --hash-of": { with: `${SEARCH} --hash-of=values`, shows: /--hash-of needs --device/u },
  "audit-log search --device": { with: `${SEARCH} --hash-of=values --device=nowhere`, shows: /nowhere/u },
  "audit-log search --list": { without: SEARCH, with: `${SEARCH} --list=leaked`, shows: /--list needs --accessor/u },
  "audit-log search --most-tokens": {
    without: SEARCH,
    with: `${SEARCH} --most-tokens=none`,
    shows: /--most-tokens takes/u,
  },
  "audit-log search --cluster": {
    with: `${SEARCH} --hash-of=values --device=a --cluster=prodd`,
    shows: /no cluster "prodd"; did you mean "prod"/u,
  },
  "audit-log search --token-file": {
    with: `${SEARCH} --hash-of=values --device=a --token-file=no-token`,
    shows: /no-token/u,
  },
};

/** How options may be written: what comes out of the line, and its exit code. */
const forms: readonly (readonly [string, string, RegExp | ((captured: CommandResult) => boolean)])[] = [
  ["the option of a command that its parent has too", "run export --json kept", isJson],
  ["the same before the subcommand", "run --json export kept", isJson],
  ["two that contradict each other", "run export kept --json --format=markdown", /--json and --format markdown/u],
  [
    "an option that is given twice: the last counts",
    "runs --limit 7 --limit 1",
    ({ out }) => out.trim().split("\n").length === 2,
  ],
  ["one that may be given twice: both count", `${SEARCH} --operation read --operation update`, /^2 requests/mu],
  ["an option before the argument", "status --json prod", isJson],
  ["an unknown option", "runs --limitt 3", /unknown option '--limitt'[^]*Did you mean --limit\?/u],
  ["an unknown command", "statsu", /unknown command 'statsu'[^]*Did you mean status\?/u],
  ["a run that is not there, for programs", "abort kep --reason x --json", ({ out }) => /"no-such-run"/u.test(out)],
];

const unknownOutcome = [
  ...toAttempted,
  {
    type: "record-performed",
    at: T0 + 7,
    attempt: attemptId,
    epoch: 0,
    outcome: { ok: true, value: {} },
    credential: undefined,
  },
  { type: "record-probe", at: T0 + 60_000, attempt: attemptId, verdict: "unknown", evidence: "nobody can tell" },
] as const;

const record = (id: string, day: string, request: object, auth: object) =>
  JSON.stringify({ time: `2026-01-0${day}T12:00:00Z`, type: "request", auth, request: { id, ...request } });

let slack: Awaited<ReturnType<typeof startSlackFiles>>;
let files: ClusterFiles;
let captured: ReadonlyMap<string, CommandResult>;
let options: readonly string[];

beforeAll(async () => {
  const access = {
    people: [
      { name: "bob", role: "approver", cli: terminalUser() },
      { name: "carol", role: "responder", slack: "none" },
    ],
    breakGlass: { enabled: true, role: "approver" },
  };
  files = await startClusterFiles({ access, listen: "127.0.0.1:0", runbooks: { directory: "books" } });
  const { directory } = files;
  slack = await startSlackFiles();
  await copyFile(slack.config, join(directory, "slack.yaml"));
  await mkdir(join(directory, "books"));
  for (const name of ["stale-backup.yaml", "stale-backup.test.yaml"])
    await copyFile(shippedFile(name), join(directory, "books", name));
  await mkdir(join(directory, "no-snapshots"));
  const nodes = files.cluster.nodes.map(({ name, address }) => ({ name, address }));
  const backedUp = { name: "prod", nodes, backups: [{ name: "local", directory: join(directory, "no-snapshots") }] };
  await writeFile(join(directory, "backups.yaml"), JSON.stringify({ clusters: [backedUp] }));
  const taking = {
    ...backedUp,
    token: { file: "values" },
    backups: [{ name: "local", directory: "no-snapshots", take: { every: "1h" } }],
  };
  await writeFile(join(directory, "upkeep.yaml"), JSON.stringify({ clusters: [taking], store: { path: "upkeep.db" } }));
  const alertmanager = { token: { file: "values" }, api: { urls: ["http://127.0.0.1:1"] } };
  await writeFile(join(directory, "silences.yaml"), JSON.stringify({ clusters: [backedUp], access, alertmanager }));
  const loggingIn = { name: "prod", nodes, auth: { method: "kubernetes", role: "sealwatch", jwtFile: "values" } };
  const login = { clusters: [loggingIn], runbooks: { directory: "books" } };
  await writeFile(join(directory, "login.yaml"), JSON.stringify(login));
  await writeFile(join(directory, "values"), "a value\n");
  const log = [
    record(
      "1",
      "1",
      { operation: "read", path: "secret/app" },
      { accessor: "hmac-sha256:aaaaaaaaaaaa", display_name: "ci", entity_id: "e1" },
    ),
    record(
      "2",
      "3",
      { operation: "update", path: "sys/mounts" },
      { accessor: "hmac-sha256:bbbbbbbbbbbb", display_name: "web", entity_id: "e2" },
    ),
  ];
  await writeFile(join(directory, "audit.log"), `${log.join("\n")}\n`);
  const request = {
    id: "3",
    operation: "update",
    path: "sys/policies/acl/shop",
    mount_point: "sys/",
    mount_type: "system",
  };
  const write = {
    time: new Date().toISOString(),
    type: "response",
    auth: { display_name: "ci" },
    request,
    response: {},
  };
  await writeFile(join(directory, "writes.log"), `${JSON.stringify(write)}\n`);
  const audited = { name: "prod", nodes: nodes.map((node) => ({ ...node, auditLog: { file: "writes.log" } })) };
  await writeFile(join(directory, "audited.yaml"), JSON.stringify({ clusters: [audited] }));
  const gates = [1, 2, 3, 4, 5, 6].map((number) => [`gate${number}`, toGate] as const);
  const manuals = ["manual1", "manual2", "manual3", "kept", "follow", ...Object.keys(ANSWERS)].map(
    (id) => [id, toManual] as const,
  );
  await keepRuns(files, Object.fromEntries([...manuals, ...gates, ["R1", unknownOutcome]]), {
    began: Date.now(),
    locked: { runId: "kept", since: Date.now() },
  });

  // What carries runs comes last: it would carry the others' on.
  const carries = ({ until }: Case): number => Number(until !== undefined);
  const envOf = (line: string) => (line.startsWith("init") ? { VAULT_ADDR: nodes[0]?.address } : {});
  const lines = new Map<string, Line>();
  for (const { without, with: line, until, get, host, typed } of Object.values(cases).toSorted(
    (left, right) => carries(left) - carries(right),
  ))
    for (const each of [without, line])
      if (each !== undefined) lines.set(each, { args: each.split(" "), until, get, host, typed, env: envOf(each) });
  for (const [, line] of forms) lines.set(line, { args: line.split(" ") });
  await writeFile(join(directory, "lines.json"), JSON.stringify([...lines.values()]));
  const child = fileURLToPath(new URL("lines-process.ts", import.meta.url));
  await promisify(execFile)(process.execPath, [child, "lines.json", "told.json"], {
    cwd: directory,
    env: { PATH: process.env["PATH"], HOME: directory, ...TOKENS },
  });
  const output = JSON.parse(await readFile(join(directory, "told.json"), "utf8"));
  captured = new Map([...lines.keys()].map((line, index) => [line, output.told[index]]));
  ({ options } = output);
}, 300_000);

afterAll(async () => {
  await slack[Symbol.asyncDispose]();
  await files[Symbol.asyncDispose]();
});

const resultOf = (line: string): CommandResult => captured.get(line) ?? { code: -2, out: "", err: "", page: "" };
/** Shows the command's output if it is not as expected. */
function expectShown(line: string, shows: Case["shows"], wanted: boolean): void {
  const seen = resultOf(line);
  const shown = typeof shows === "function" ? shows(seen) : shows.test(seen.out + seen.err);
  expect({ line, ...seen, shown }).toEqual({ line, ...seen, shown: wanted });
}

describe("the options of the program", () => {
  it("each have a case here", () => {
    // They share one option, which test/system/acceptance/stale-requests.core.test.ts tests on runs that have moved on.
    const prompts = ["answer", "change-answer", "confirm", "mark-done", "reopen", "retry", "skip"].map(
      (command) => `${command} --prompt`,
    );

    // It needs a real snapshot: see test/system/acceptance/snapshots/whose-backup.slow.test.ts.
    const onRealServers = ["snapshot save --scheduled"];

    expect([...Object.keys(cases), ...prompts, ...onRealServers].toSorted()).toEqual(options.toSorted());
  });

  it.each(Object.entries(cases))("%s changes what comes out", (_option, { without, with: line, shows }) => {
    expectShown(line, shows, true);
    if (without !== undefined) expectShown(without, shows, false);
  });

  it.each(forms)("take %s", (_what, line, shows) => {
    expectShown(line, shows, true);
  });

  it("say that a line is wrong with code 2, and nothing on the standard output", () => {
    for (const line of ["runs --limitt 3", "statsu", "reject gate6"])
      expect(resultOf(line)).toMatchObject({ code: 2, out: "" });
  });
});
