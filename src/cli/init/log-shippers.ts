import { stringify } from "yaml";

/** What one node's shipper needs to know. `unit` is the server's systemd unit, and `program` its binary. */
export type ShipperSettings = {
  readonly url: string;
  readonly token: string;
  readonly unit: string;
  readonly program: string;
};

type Shipper = { readonly extension: string; readonly fragment: (settings: ShipperSettings) => string };

/**
 * Each fragment sends a unit's journal within a second or two: the server's stdout and stderr, and what systemd says
 * about the unit, because a server that is killed or cannot be executed writes nothing.
 */
export const SHIPPERS = {
  opentelemetry: {
    extension: "yaml",
    fragment: ({ url, token, unit }) =>
      stringify({
        receivers: { "journald/sealwatch": { units: [unit], priority: "info" } },
        exporters: {
          "otlphttp/sealwatch": { logs_endpoint: url, encoding: "json", headers: { Authorization: `Bearer ${token}` } },
        },
        service: {
          pipelines: { "logs/sealwatch": { receivers: ["journald/sealwatch"], exporters: ["otlphttp/sealwatch"] } },
        },
      }),
  },
  "fluent-bit": {
    extension: "yaml",
    fragment: ({ url, token, unit }) => {
      const { protocol, hostname, port, pathname } = new URL(url);
      const isTls = protocol === "https:";
      const input = {
        name: "systemd",
        tag: "sealwatch",
        systemd_filter: [`_SYSTEMD_UNIT=${unit}`, `UNIT=${unit}`],
        read_from_tail: "on",
      };
      const target = {
        host: hostname,
        port: Number(port) || (isTls ? 443 : 80),
        uri: pathname,
        tls: isTls ? "on" : "off",
      };
      const output = { name: "http", match: "sealwatch", ...target, format: "json_lines" };
      return stringify({
        pipeline: { inputs: [input], outputs: [{ ...output, header: `Authorization Bearer ${token}` }] },
      });
    },
  },
  vector: {
    extension: "yaml",
    fragment: ({ url, token, unit }) =>
      stringify({
        sources: { sealwatch_journal: { type: "journald", include_matches: { _SYSTEMD_UNIT: [unit], UNIT: [unit] } } },
        sinks: {
          sealwatch: {
            type: "http",
            inputs: ["sealwatch_journal"],
            uri: url,
            auth: { strategy: "bearer", token },
            encoding: { codec: "json", only_fields: ["timestamp", "message"] },
            framing: { method: "newline_delimited" },
            batch: { max_bytes: 500_000, timeout_secs: 1 },
          },
        },
      }),
  },
  "syslog-ng": {
    extension: "conf",
    fragment: ({
      url,
      token,
      unit,
      program,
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
`,
  },
} as const satisfies Readonly<Record<string, Shipper>>;

export type ShipperName = keyof typeof SHIPPERS;
