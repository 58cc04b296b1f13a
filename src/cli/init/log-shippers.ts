import { stringify } from "yaml";
import { UNANSWERED } from "../../audit-log/unanswered.ts";

/** What one node's shipper needs to know. `unit` is the server's systemd unit, and `program` its binary. */
export type ShipperSettings = {
  readonly url: string;
  readonly token: string;
  readonly unit: string;
  readonly program: string;
  readonly auditFile: string;
};

type Shipper = {
  readonly extension: string;
  /** The user and group as which the shipper's packaged service runs. Undefined if it runs as root. */
  readonly user: string | undefined;
  readonly fragment: (settings: ShipperSettings) => string;
};

/** Matches the audit records that sealwatch reads: responses, errors, and the requests that get no response record. */
const WANTED = `"type":"response"|"error":"[^"]|"path":"${UNANSWERED}`;

/** The journal fields to ship. `_LINE_BREAK` marks a long line that journald has split. */
const JOURNAL_FIELDS = ["MESSAGE", "_LINE_BREAK"];

/**
 * Fluent Bit stops reading when this much data waits for a retry, so that it cannot fill the memory of Vault's host.
 */
const BACKLOG = "16MB";

/**
 * Each fragment sends a unit's journal within a second or two: the server's stdout and stderr, and what systemd says
 * about the unit, because a server that is killed or cannot be executed writes nothing. It sends the audit log
 * separately, so that a backlog there delays no error. It sends no other field of the journal, which would make a stack
 * dump several times as large, and it retries until sealwatch takes a batch.
 */
export const SHIPPERS = {
  opentelemetry: {
    user: "otelcol-contrib",
    extension: "yaml",
    fragment: ({ url, token, unit, auditFile }) => {
      const exporter = (logs_endpoint: string) => ({
        logs_endpoint,
        encoding: "json",
        headers: { Authorization: `Bearer ${token}` },
        retry_on_failure: { max_elapsed_time: "0s" },
        // Several consumers would send the lines out of order.
        sending_queue: { num_consumers: 1 },
      });
      const operators = [{ type: "filter", expr: `not (body matches '${WANTED}')` }];
      return stringify({
        receivers: {
          "journald/sealwatch": {
            units: [unit],
            priority: "info",
            operators: [{ type: "retain", fields: JOURNAL_FIELDS.map((field) => `body.${field}`) }],
          },
          "filelog/sealwatch": { include: [auditFile], operators },
        },
        exporters: { "otlphttp/sealwatch": exporter(url), "otlphttp/sealwatch-audit": exporter(`${url}/audit`) },
        service: {
          pipelines: {
            "logs/sealwatch": { receivers: ["journald/sealwatch"], exporters: ["otlphttp/sealwatch"] },
            "logs/sealwatch-audit": { receivers: ["filelog/sealwatch"], exporters: ["otlphttp/sealwatch-audit"] },
          },
        },
      });
    },
  },
  "fluent-bit": {
    user: undefined,
    extension: "yaml",
    fragment: ({ url, token, unit, auditFile }) => {
      const { protocol, hostname, port, pathname } = new URL(url);
      const isTls = protocol === "https:";
      const input = {
        name: "systemd",
        tag: "sealwatch",
        systemd_filter: [`_SYSTEMD_UNIT=${unit}`, `UNIT=${unit}`],
        read_from_tail: "on",
        mem_buf_limit: BACKLOG,
      };
      const target = {
        host: hostname,
        port: Number(port) || (isTls ? 443 : 80),
        uri: pathname,
        tls: isTls ? "on" : "off",
      };
      const output = {
        name: "http",
        match: "sealwatch",
        ...target,
        format: "json_lines",
        header: `Authorization Bearer ${token}`,
        retry_limit: "no_limits",
      };
      const tag = "sealwatch-audit";
      return stringify({
        pipeline: {
          inputs: [
            input,
            {
              name: "tail",
              tag,
              path: auditFile,
              buffer_max_size: "1M",
              skip_long_lines: "on",
              mem_buf_limit: BACKLOG,
            },
          ],
          filters: [
            { name: "record_modifier", match: "sealwatch", allowlist_key: JOURNAL_FIELDS },
            { name: "grep", match: tag, regex: `log (${WANTED})` },
          ],
          outputs: [output, { ...output, match: tag, uri: `${pathname}/audit` }],
        },
      });
    },
  },
  vector: {
    user: "vector",
    extension: "yaml",
    fragment: ({ url, token, unit, auditFile }) => {
      const sink = (input: string, uri: string, encoding: object) => ({
        type: "http",
        inputs: [input],
        uri,
        auth: { strategy: "bearer", token },
        encoding,
        framing: { method: "newline_delimited" },
        batch: { max_bytes: 500_000, timeout_secs: 1 },
      });
      return stringify({
        sources: {
          sealwatch_journal: { type: "journald", include_matches: { _SYSTEMD_UNIT: [unit], UNIT: [unit] } },
          sealwatch_file: { type: "file", include: [auditFile], read_from: "end", max_line_bytes: 500_000 },
        },
        transforms: {
          sealwatch_filter: {
            type: "filter",
            inputs: ["sealwatch_file"],
            condition: `match(string!(.message), r'${WANTED}')`,
          },
        },
        sinks: {
          sealwatch: sink("sealwatch_journal", url, { codec: "json", only_fields: ["timestamp", "message"] }),
          sealwatch_audit: sink("sealwatch_filter", `${url}/audit`, { codec: "text" }),
        },
      });
    },
  },
  "syslog-ng": {
    user: undefined,
    extension: "conf",
    fragment: ({
      url,
      token,
      unit,
      program,
      auditFile,
    }) => `# Needs the module http. s_src is the source that reads the journal in Debian's syslog-ng.conf.
log {
  source(s_src);
  filter { program("^${program}$") or message("${unit}: " type(string) flags(prefix)); };
  destination {
    http(
      url("${url}")
      headers("Authorization: Bearer ${token}")
      body("$(format-json time=$ISODATE message=$MESSAGE)")
      frac-digits(3) delimiter("\\n") batch-lines(500) batch-bytes(500000) batch-timeout(1000) time-reopen(10)
    );
  };
};
log {
  source { file(${JSON.stringify(auditFile)} flags(no-parse) log-msg-size(1048576) log-iw-size(5000) persist-name("sealwatch")); };
  filter { message('${WANTED}'); };
  destination {
    http(
      url("${url}/audit")
      headers("Authorization: Bearer ${token}")
      body("$MESSAGE")
      delimiter("\\n") batch-lines(500) batch-bytes(500000) batch-timeout(1000) time-reopen(10)
    );
  };
  flags(flow-control);
};
`,
  },
} as const satisfies Readonly<Record<string, Shipper>>;

export type ShipperName = keyof typeof SHIPPERS;
