import { constants } from "node:fs";
import { access } from "node:fs/promises";
import { dirname } from "node:path";
import { errorCode } from "../../document/unreadable.ts";
import type { Settings } from "../../app/load-settings.ts";
import { probePostgres } from "../../app/open-store.ts";
import { DEFAULT_STORE_PATH, type Postgres } from "../../config/sections/store.ts";
import type { LeftOut } from "../../lib/left-out.ts";
import type { BrokenRunbook } from "../../runbook/broken-runbook.ts";
import { toFailure } from "../../lib/failure.ts";
import { silentLogger } from "../../lib/logger.ts";
import type { Env } from "../settings.ts";
import { ok, problem, warning } from "./diagnosis.ts";
import type { Diagnosis } from "./diagnosis.ts";

/** Judges what sealwatch itself needs: the store, which is not changed here, and the runbooks. */
export async function examineProgram(
  { config, leftOut = [], runbooks, broken }: Settings,
  env: Env,
): Promise<readonly { readonly rule: string; readonly diagnosis: Diagnosis }[]> {
  const { path = DEFAULT_STORE_PATH, postgres } = config.store;
  return [
    { rule: "store", diagnosis: await (postgres === undefined ? judgeFile(path) : judgePostgres(postgres, env)) },
    ...leftOut.flatMap(leftOutDiagnoses).map((diagnosis) => ({ rule: "configuration", diagnosis })),
    { rule: "runbooks", diagnosis: judgeRunbooks([...runbooks.keys()]) },
    ...broken.flatMap(diagnosesOf).map((diagnosis) => ({ rule: "runbooks", diagnosis })),
  ];
}

function judgeRunbooks(ids: readonly string[]): Diagnosis {
  if (ids.length > 0) return ok(`${ids.length} loaded: ${ids.join(", ")}`);
  return warning("there are none, so that nothing can be started", "name their folder in runbooks.directory");
}

function leftOutDiagnoses({ part, findings }: LeftOut): readonly Diagnosis[] {
  return findings.map(({ file, line, column, message }) =>
    problem(`${part} is left out: ${message}`, `correct ${file}:${line}:${column}`),
  );
}

function diagnosesOf({ id, findings }: BrokenRunbook): readonly Diagnosis[] {
  const what = id === undefined ? "the runbooks cannot be read" : `${id} cannot be started`;
  return findings.map(({ file, line, column, message }) =>
    problem(`${what}: ${message}`, `correct ${file}:${line}:${column}`),
  );
}

async function judgePostgres(postgres: Postgres, env: Env): Promise<Diagnosis> {
  try {
    return ok(await probePostgres(postgres, { env, logger: silentLogger }));
  } catch (error) {
    return problem(toFailure(error).message, "nothing can be started or approved until the database answers");
  }
}

/** The directory too: SQLite writes its journal beside the file. */
async function judgeFile(path: string): Promise<Diagnosis> {
  const found = await whyNot(path, constants.R_OK | constants.W_OK);
  const beside = await whyNot(dirname(path), constants.W_OK | constants.X_OK);
  if (found !== undefined && found !== "ENOENT")
    return problem(
      `${path} cannot be written (${found})`,
      "correct its owner or mode, or store.path in the configuration",
    );
  if (beside !== undefined) {
    const fix = "create it or correct its owner, or set store.path in the configuration";
    return problem(`the directory ${dirname(path)} cannot be written (${beside})`, fix);
  }
  return ok(found === undefined ? path : `${path} (made at the first start)`);
}

async function whyNot(path: string, mode: number): Promise<string | undefined> {
  return await access(path, mode).then(
    () => undefined,
    (error: unknown) => errorCode(error) ?? "unknown error",
  );
}
