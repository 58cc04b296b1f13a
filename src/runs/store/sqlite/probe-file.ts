import { constants } from "node:fs";
import { access } from "node:fs/promises";
import { dirname } from "node:path";
import { errorCode, toFailure } from "../../../lib/failure.ts";
import { recognizeSqlite } from "./clusters.ts";

/** `denied` applies to this user only; `new` means that opening the store would create the file. */
export type StoreFileState =
  | { readonly state: "there" | "new" }
  | { readonly state: "denied" | "unusable"; readonly why: string; readonly fix: string };

/** Checks the store's file, and its folder because SQLite writes its journal there. Creates and changes nothing. */
export async function probeFile(path: string, isDefault: boolean): Promise<StoreFileState> {
  const file = await whyNot(path, constants.R_OK | constants.W_OK);
  const folder = await whyNot(dirname(path), constants.W_OK | constants.X_OK);
  if (file !== undefined && file !== "ENOENT") {
    const fix = "correct its owner or mode, or store.path in the configuration";
    return { state: stateOf(file), why: `${path} cannot be written (${file})`, fix };
  }
  if (folder !== undefined && !(isDefault && folder === "ENOENT")) {
    const fix = "create it or correct its owner, or set store.path in the configuration";
    return { state: stateOf(folder), why: `the directory ${dirname(path)} cannot be written (${folder})`, fix };
  }
  if (file === "ENOENT") return { state: "new" };
  try {
    recognizeSqlite(path);
    return { state: "there" };
  } catch (error) {
    return { state: "unusable", why: toFailure(error).message, fix: "no run can be started or approved until then" };
  }
}

function stateOf(code: string): "denied" | "unusable" {
  return code === "EACCES" ? "denied" : "unusable";
}

async function whyNot(path: string, mode: number): Promise<string | undefined> {
  return await access(path, mode).then(
    () => undefined,
    (error: unknown) => errorCode(error) ?? "unknown error",
  );
}
