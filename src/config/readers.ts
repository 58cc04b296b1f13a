import { constants } from "node:fs";
import { access, stat } from "node:fs/promises";
import { readText } from "../lib/files/read-text.ts";
import { readPem } from "../lib/files/tls-files.ts";

/** File access for loading the configuration; tests pass their own. */
export type ConfigReaders = {
  readonly readText: (file: string) => Promise<string>;
  readonly readPem: (file: string) => string;
  readonly isDirectory: (path: string) => Promise<boolean>;
  /** True for a file that this user may execute. */
  readonly isProgram: (path: string) => Promise<boolean>;
  readonly exists: (path: string) => Promise<boolean>;
  readonly isWritable: (path: string) => Promise<boolean>;
};

export const diskReaders: ConfigReaders = {
  readText,
  readPem,
  isDirectory: async (path) =>
    await stat(path).then(
      (held) => held.isDirectory(),
      () => false,
    ),
  isProgram: async (path) =>
    await Promise.all([stat(path), access(path, constants.X_OK)]).then(
      ([held]) => held.isFile(),
      () => false,
    ),
  exists: async (path) => await allows(path, constants.F_OK),
  isWritable: async (path) => await allows(path, constants.W_OK),
};

async function allows(path: string, mode: number): Promise<boolean> {
  return await access(path, mode).then(
    () => true,
    () => false,
  );
}
