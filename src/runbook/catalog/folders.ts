import { basename, join, resolve } from "node:path";
import { builtinRunbooks, filesBelow, filesIn, isPartFile, isRunbookFile, PARTS_FOLDER } from "./layout.ts";

/** Where runbooks are. Of several files with one name, that of the last folder counts. */
export type Folders = {
  readonly directory: string;
  /** Folders whose runbooks are added to those of `directory`. */
  readonly added?: readonly string[];
  /** Folders that only supply includes that are found nowhere else. The shipped runbooks are searched after them. */
  readonly includable?: readonly string[];
};

/** `layer` is 0 for `directory`, counts the added folders from 1, and is negative for those that supply includes. */
export type Folder = { readonly path: string; readonly layer: number };

/** `duplicate` is a file of the same name in the same folder's `parts/`. */
export type ListedFile = { readonly file: string; readonly layer: number; readonly duplicate?: string };

export type Listing = {
  /** The names of all files in `directory` and the added folders, and of the parts below them. */
  readonly offered: readonly string[];
  /** Those, and the names of the files that can only be included. */
  readonly all: readonly string[];
  /** The files of this name, the one that counts first. */
  readonly holding: (name: string) => readonly ListedFile[];
  /** The YAML files in a `parts/` that are not named like parts. */
  readonly misplaced: readonly string[];
  readonly unreadable: readonly (Folder & { readonly error: unknown })[];
};

/** Never throws. */
export async function listFolders({ directory, added = [], includable = [] }: Folders): Promise<Listing> {
  const folders: readonly Folder[] = [
    ...[builtinRunbooks, ...includable].map((path) => ({ path, layer: -1 })),
    ...[directory, ...added].map((path, layer) => ({ path, layer })),
  ];
  const distinct = folders.filter(
    ({ path }, index) => !folders.slice(index + 1).some((later) => resolve(later.path) === resolve(path)),
  );
  const configured = [directory, ...added].map((path) => resolve(path));
  const listed = await Promise.all(distinct.map(async (folder) => await listFolder(folder, configured)));
  const offering = listed.filter(({ layer }) => layer >= 0);
  return {
    offered: [...new Set(offering.flatMap(({ files }) => [...files.keys()]))],
    all: [...new Set(listed.flatMap(({ files }) => [...files.keys()]))],
    holding: (name) => listed.flatMap(({ files }) => files.get(name) ?? []).reverse(),
    misplaced: offering.flatMap(({ misplaced }) => misplaced),
    unreadable: offering.flatMap(({ unreadable }) => unreadable),
  };
}

type ListedFolder = Pick<Listing, "misplaced" | "unreadable"> & {
  readonly layer: number;
  readonly files: ReadonlyMap<string, ListedFile>;
};

/** A `parts/` that is itself one of the `configured` folders is read only as that. */
async function listFolder({ path, layer }: Folder, configured: readonly string[]): Promise<ListedFolder> {
  const unreadable: Listing["unreadable"][number][] = [];
  const noteUnreadable = (where: string) => (error: unknown) => {
    unreadable.push({ path: where, layer, error });
    return [];
  };
  const own = await filesIn(path, []).catch(noteUnreadable(path));
  const parts = join(path, PARTS_FOLDER);
  const skipsParts = unreadable.length > 0 || configured.includes(resolve(parts));
  const below = skipsParts ? [] : await filesBelow(path, PARTS_FOLDER).catch(noteUnreadable(parts));
  const files = new Map<string, ListedFile>(own.map((file) => [basename(file), { file, layer }]));
  for (const file of below.filter(isPartFile)) {
    const beside = files.get(basename(file));
    files.set(basename(file), beside === undefined ? { file, layer } : { ...beside, duplicate: file });
  }
  const misplaced = below.filter(
    (file) => !basename(file).startsWith(".") && (file.endsWith(".yml") || (isRunbookFile(file) && !isPartFile(file))),
  );
  return { layer, files, misplaced, unreadable };
}
