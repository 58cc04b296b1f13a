import { isRecord } from "../lib/json.ts";
import { toEntry, type TimedEntry } from "./parse-entry.ts";
import { isServerJson } from "./server-text.ts";
import { createLineBuffer, type Line, type LineBuffer } from "./split-lines.ts";

/** The payload of a container runtime or a shipper: a line of the audit device, or a piece of one. */
type Part = {
  readonly bytes: Buffer;
  /** Parts of one line come in the same stream; those of other streams may stand between them. */
  readonly stream: string;
  /** The line goes on in the stream's next part. */
  readonly continues: boolean;
};

/** The content of a shipper's JSON. `journalctl` omits long messages unless it is given `--all`. */
type Unwrapped = { readonly record: TimedEntry } | { readonly part: Part } | { readonly omitted: true };

/** `TIME stdout P TEXT`, as containerd and CRI-O write it: `P` is a partial line, `F` a full one or the last part. */
const CRI_PREFIX = /^[^\s|]+ (?<stream>stdout|stderr) (?<tag>[PF])(?::\S*)?(?: |$)/u;

/**
 * Reads a line in the log format of Kubernetes' container runtimes. The part stays bytes: the cut may lie inside a
 * character.
 */
export function unwrapCri(line: Buffer): Part | undefined {
  const found = CRI_PREFIX.exec(line.toString("latin1", 0, 256));
  if (found === null) return undefined;
  const { stream = "", tag } = found.groups ?? {};
  return { bytes: line.subarray(found[0].length), stream, continues: tag === "P" };
}

type Fields = Readonly<Record<string, unknown>>;

/** Where shippers and the exports of log stores put a line or its record. */
const PAYLOAD_KEYS = [
  ["log", "log_processed"], // Docker, Fluent Bit, Fluentd
  ["MESSAGE"], // journald
  ["message", "json", "_source"], // Filebeat, Logstash, Vector, CloudWatch, Elasticsearch
  ["line"], // Loki
  ["result", "_raw", "event"], // Splunk
  ["jsonPayload", "textPayload"], // Google Cloud Logging
].flat();

/** Limits how deeply a payload may be nested, as in `_source.message` or `result._raw`. */
const MAX_DEPTH = 3;

/** Finds the payload in a shipper's JSON. A record that the shipper has parsed takes precedence over text. */
export function unwrapJson(wrapper: object, depth = 1): Unwrapped | undefined {
  if (isServerJson(wrapper)) return undefined;
  const fields = wrapper as Fields;
  const payloads = PAYLOAD_KEYS.map((key) => fields[key]);
  const objects = depth < MAX_DEPTH ? payloads.filter(isRecord) : [];
  const record = objects.map(toEntry).find((each) => each !== undefined);
  if (record !== undefined) return { record };
  const text = payloads.find((each) => typeof each === "string");
  if (text !== undefined) return { part: partOf(fields, Buffer.from(text)) };
  // journalctl writes a message that is not valid UTF-8, such as one cut inside a character, as an array of bytes.
  if (Array.isArray(fields["MESSAGE"])) return { part: partOf(fields, Buffer.from(fields["MESSAGE"] as number[])) };
  if (fields["MESSAGE"] === null) return { omitted: true };
  return objects.map((each) => unwrapJson(each, depth + 1)).find((each) => each !== undefined);
}

/** Docker splits lines at this size. In its json-file format, the only sign of that is the missing line feed. */
const DOCKER_PART_BYTES = 16 * 1024;
/**
 * Docker writes each byte of a character that it cut as U+FFFD: at most three bytes at either end, each two bytes
 * longer.
 */
const REPLACED_BYTES = 12;
const LINE_FEED = 0x0a;

function partOf(fields: Fields, bytes: Buffer): Part {
  const stream = streamOf(fields);
  if (bytes.at(-1) === LINE_FEED) return { bytes: bytes.subarray(0, -1), stream, continues: false };
  return { bytes, stream, continues: isMarkedPartial(fields) ?? isDockerPart(bytes) };
}

/** The length must match, because some shippers drop the line feed of complete lines too. */
function isDockerPart(bytes: Buffer): boolean {
  return bytes.length >= DOCKER_PART_BYTES && bytes.length <= DOCKER_PART_BYTES + REPLACED_BYTES;
}

/** Undefined when the wrapper has no mark for it. */
function isMarkedPartial(fields: Fields): boolean | undefined {
  const criTag = fields["logtag"] ?? fields["_p"];
  if (criTag !== undefined) return criTag === "P";
  const last = fields["CONTAINER_PARTIAL_LAST"] ?? fields["partial_last"];
  if (last !== undefined) return last !== "true";
  if (!("MESSAGE" in fields)) return undefined;
  return fields["CONTAINER_PARTIAL_MESSAGE"] === "true" || fields["_LINE_BREAK"] === "line-max";
}

const STREAM_KEYS = ["stream", "source", "container_id", "CONTAINER_ID", "PRIORITY", "_STREAM_ID"];

function streamOf(fields: Fields): string {
  const pod = isRecord(fields["kubernetes"]) ? fields["kubernetes"]["pod_name"] : undefined;
  return [pod, ...STREAM_KEYS.map((key) => fields[key])].filter((each) => typeof each === "string").join(" ");
}

/** A line of an audit device, and where it was in the shipped file. */
export type LogLine = Line & {
  readonly file: string;
  /** How many lines of the file it took. */
  readonly count: number;
  /** How many wrappers were taken off. */
  readonly depth: number;
  /** Later parts that start with a brace. Each may be a new line that follows one whose end was lost. */
  readonly starts?: readonly PartStart[];
};

/**
 * Where a part starts: `offset` in the joined line, `file` and `number`, and `after` how many shipped lines of the
 * joined one.
 */
type PartStart = Pick<LogLine, "file" | "number"> & { readonly offset: number; readonly after: number };

type PartJoiner = {
  readonly add: (part: Part, wrapper: LogLine) => void;
  /** Emits the lines whose last part never came. */
  readonly end: () => void;
};

type Unfinished = {
  readonly first: Pick<LogLine, "file" | "number" | "depth">;
  readonly buffer: LineBuffer;
  readonly starts: PartStart[];
  count: number;
};

/** Limits on memory: the number of unfinished lines, and of starts in each. */
const MAX_STREAMS = 64;
const MAX_STARTS = 64;
const OPEN_BRACE = 0x7b;

/**
 * Joins the parts into which a runtime has split a line. One joiner serves all files of a search, because a log
 * rotation may fall between two parts.
 */
export function createPartJoiner(maxBytes: number, onLine: (line: LogLine) => void): PartJoiner {
  const unfinished = new Map<string, Unfinished>();
  const finish = (stream: string, { first, buffer, starts, count }: Unfinished, cut = false): void => {
    unfinished.delete(stream);
    const joined = buffer.finish();
    onLine({ ...first, bytes: joined.bytes, cut: cut || joined.cut, count, starts });
  };
  const begin = (stream: string, first: Unfinished["first"]): Unfinished => {
    const line = { first, buffer: createLineBuffer(maxBytes), starts: [], count: 0 };
    const [oldest] = unfinished;
    if (oldest !== undefined && unfinished.size >= MAX_STREAMS) finish(...oldest);
    unfinished.set(stream, line);
    return line;
  };
  return {
    add: ({ bytes, continues, ...part }, { file, number, count, cut, ...wrapper }) => {
      const depth = wrapper.depth + 1;
      const stream = `${depth} ${part.stream}`;
      const known = unfinished.get(stream);
      if (known === undefined && !continues) return onLine({ bytes, cut, file, number, count, depth });
      const line = known ?? begin(stream, { file, number, depth });
      if (known !== undefined && bytes[0] === OPEN_BRACE && line.starts.length < MAX_STARTS)
        line.starts.push({ file, number, offset: line.buffer.size(), after: line.count });
      line.buffer.add(bytes);
      line.count += count;
      if (!continues) finish(stream, line, cut);
    },
    end: () => {
      for (const [stream, line] of unfinished) finish(stream, line);
    },
  };
}
