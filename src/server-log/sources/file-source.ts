import { MAX_ENVELOPE_BYTES } from "../envelope.ts";
import { hasStackFrames } from "../plain-line.ts";
import { FollowedFile } from "./followed-file.ts";
import type { LogSink, LogSource } from "./log-source.ts";

/** The most that one call reads. If more is unread, only the newest lines are read. */
const MAX_READ_BYTES = 512 * 1024;

/** The larger limit that applies when reading back to the start of a stack dump. */
const MAX_DUMP_BYTES = 8 * 1024 * 1024;

const CHUNK_BYTES = 32 * 1024;

/** Follows a server's log file. `close` releases it until the next `read`. */
export function followFile(
  path: string,
  sink: LogSink,
): { readonly read: LogSource; readonly close: () => Promise<void> } {
  const file = new FollowedFile(path, {
    key: "nodes[].log.file",
    maxLineBytes: MAX_ENVELOPE_BYTES,
    chunkBytes: CHUNK_BYTES,
    onLine: sink.read,
  });
  return {
    close: async () => await file.close(),
    read: async () => {
      await readNew(file, sink);
      if (file.isReplaced) await readNew(file, sink);
    },
  };
}

async function readNew(file: FollowedFile, sink: LogSink): Promise<void> {
  await file.update();
  if (file.unread === 0) return;
  const earliest = Math.max(file.position, file.size - MAX_DUMP_BYTES);
  let start = file.size - MAX_READ_BYTES;
  while (start > earliest && hasStackFrames(await file.peek(start))) start -= CHUNK_BYTES;
  if (start > file.position) {
    if (file.position > 0) sink.noteDropped();
    file.seek(start);
  }
  while (file.unread > 0) await file.readChunk();
  sink.flush(file.modifiedAt);
}
