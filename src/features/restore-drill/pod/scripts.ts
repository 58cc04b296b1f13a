import type { ServerBinary } from "../scratch-server.ts";

/*
 * All that runs in the Pods. It needs only what both the Alpine and the UBI images have. Kubernetes reads two dollar
 * signs in a container's command as one, so no script has them.
 */

export const SCRATCH = "/sealwatch/scratch";
export const SEAL_FILE = { folder: "/sealwatch/seal", name: "seal.hcl" };
const SEAL_PATH = `${SEAL_FILE.folder}/${SEAL_FILE.name}`;

/** Only on loopback, where nothing but `pods/portforward` and `pods/exec` reaches it. */
export const API_PORT = 8200;
export const API_ADDRESS = `http://127.0.0.1:${API_PORT}`;

export const WITNESS_PORTS = { open: 8210, closed: 8220 };

/** The supervisor's lines in the log. */
export const LOG_MARKERS = { started: "sealwatch: the server starts", ended: "sealwatch: the server has ended" };

/** The copy exits one to two of these after sealwatch's last heartbeat. An API server may be unavailable for a minute. */
const WATCHDOG_SECONDS = 90;

const PROGRAM = '"$(command -v bao || command -v vault)"';

/**
 * Starts a server for each line that comes through the pipe, and stops the container when the heartbeat stops. A
 * transit seal would take the key holders' address for its own.
 */
export const SUPERVISOR = `cd ${SCRATCH} && mkdir data && mkfifo start || exit 1
unset VAULT_ADDR BAO_ADDR
trap exit TERM
while read -r options < start; do
  echo "${LOG_MARKERS.started}"
  ${PROGRAM} server $options -log-format=json -log-level=warn 2>&1 &
  echo $! > pid
  wait $! 2> /dev/null
  rm pid
  echo "${LOG_MARKERS.ended}"
done &
while sleep ${WATCHDOG_SECONDS} & wait $!; rm heartbeat 2> /dev/null; do :; done
echo "sealwatch has sent no heartbeat, so the scratch server exits"`;

export const WITNESS = `cd ${SCRATCH} && echo '
disable_mlock = true
storage "inmem" {}
${Object.values(WITNESS_PORTS)
  .map((port) => `listener "tcp" {\n  address = "[::]:${port}"\n  tls_disable = true\n}`)
  .join("\n")}
' > witness.hcl && exec ${PROGRAM} server -config=witness.hcl`;

const shell = (script: string, ...args: readonly string[]): readonly string[] => ["sh", "-c", script, "sh", ...args];

export const HEARTBEAT = shell(`: > ${SCRATCH}/heartbeat`);

export const VERSION = shell(`exec ${PROGRAM} version`);

/** Prints each variable and then the seal's stanza, with a NUL between them. */
export function printSecrets(variables: readonly string[], hasSeal: boolean): readonly string[] {
  const values = variables.map((name) => `printf '%s\\0' "$${name}"`);
  return shell([...values, hasSeal ? `cat ${SEAL_PATH}` : ":"].join(" && "));
}

/** Exits with 2 if an empty server responds there, and with 1 if none does. No variable may redirect it. */
export function probe(address: string, seconds: number): readonly string[] {
  const variables = `HOME=${SCRATCH} VAULT_CLIENT_TIMEOUT=${seconds} VAULT_MAX_RETRIES=0`;
  return shell(`exec env -i ${variables} ${PROGRAM} status -address="$1"`, address);
}

type Launch = {
  readonly program: ServerBinary;
  readonly seal: "shamir" | "auto";
  readonly pluginDirectory: string | undefined;
};

/** Kills the server that runs. The pipe takes the line only when that one has exited. */
export function restart({ program, seal, pluginDirectory }: Launch): readonly string[] {
  const options = seal === "auto" ? `-config=server.hcl -config=${SEAL_PATH}` : "-config=server.hcl";
  const config = `
${program.product === "vault" ? "disable_mlock = true" : ""}
${pluginDirectory === undefined ? "" : `plugin_directory = "${pluginDirectory}"`}
api_addr = "${API_ADDRESS}"
cluster_addr = "https://127.0.0.1:${API_PORT + 1}"
storage "raft" {
  path = "${SCRATCH}/data"
  node_id = "restore-drill"
  performance_multiplier = 1
}
listener "tcp" {
  address = "127.0.0.1:${API_PORT}"
  tls_disable = true
  http_read_timeout = "12h"
  max_request_duration = "12h"
}`;
  const script = `cd ${SCRATCH} && test -p start && echo "$1" > server.hcl || exit 1
kill -9 "$(cat pid)" 2> /dev/null
echo "$2" > start`;
  return shell(script, config, options);
}
