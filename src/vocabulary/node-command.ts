import { readFixes, renderFix } from "./client-fixes.ts";
import {
  maintenancePrefix,
  operatorOf,
  setImageOnDelete,
  setOwnerVersion,
  switchOperator,
  updateImage,
} from "./kubernetes-operators.ts";
import { shellWord } from "../lib/shell-word.ts";
import { DEFAULT_CLUSTER_PORT } from "./raft.ts";
import { commandLines, fillCommand, PACKAGES, type Site } from "./site.ts";

export type CommandContext = {
  /** If the product is unknown, Vault's commands are used. `either` gives the placeholders for a runbook's page. */
  readonly product: string | undefined;
  readonly site?: Site | undefined;
};

/** The values for one node's commands. Each is safe to paste into a shell. */
function resolveTarget(node: string, { product, site = {} }: CommandContext, version: string) {
  const known = product === "openbao" || product === "either" ? product : "vault";
  const kubernetes = site.placement?.kubernetes;
  const lines = commandLines(known, site);
  const fill = (line: string): string => fillCommand([line], [node], version);
  // A temporary pod mounts the volume wherever people choose.
  const raftPath = kubernetes === undefined ? site.raftPath : undefined;
  return {
    product,
    binary: PACKAGES[known].binary,
    lines: (name: keyof typeof lines) => lines[name].map(fill),
    configured: site.commands ?? {},
    ...locate(node, site),
    inPod: kubernetes !== undefined,
    ...(kubernetes ?? { namespace: "NAMESPACE", statefulSet: "STATEFUL_SET", dataVolume: "DATA_VOLUME" }),
    directory: raftPath === undefined ? "RAFT_PATH" : shellWord(fill(raftPath)),
    archive: raftPath === undefined ? undefined : shellWord(`${fill(raftPath)}.tar.gz`),
  };
}
type Target = ReturnType<typeof resolveTarget>;

function locate(node: string, { placement = { nodes: [] } }: Site): { address: string; pod: string } {
  const found =
    node === placement.balancer ? { address: "", pod: "" } : placement.nodes.find(({ name }) => name === node);
  const { address = "", pod = node } = found ?? {};
  return {
    address: /^https?:\/\/[!-~]+$/u.test(address) ? shellWord(address) : "NODE_ADDRESS",
    pod: /^[a-z\d][a-z\d.-]*$/u.test(pod) ? pod : "POD",
  };
}

const SOME_ARCHIVE = "/OTHER_DISK/NODE_NAME-raft.tar.gz";
const RETAIN_CLAIMS = '{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenScaled":"Retain"}}}';
const RETAINS_CLAIMS = "jsonpath={.spec.persistentVolumeClaimRetentionPolicy.whenScaled}=Retain";

const KMS_TESTS: ReadonlyMap<string, string> = new Map([
  ["awskms", "aws kms encrypt --key-id KEY_ID --plaintext dGVzdA=="],
  ["gcpckms", "gcloud kms keys versions list --key KEY --keyring RING --location LOCATION"],
  ["azurekeyvault", "az keyvault key show --vault-name VAULT --name KEY"],
]);

const BUILDERS = {
  start: ({ lines }) => lines("start"),
  stop: ({ lines }) => lines("stop"),
  restart: ({ lines }) => lines("restart"),
  install: ({ lines }) => lines("install"),
  verify: ({ lines }) => lines("verify"),
  startVersion: (target) => startVersion(target),
  restartVersion: (target) => startVersion(target, chainStop(target)),
  unseal: (target) => callNode(target, "operator unseal"),
  migrate: (target) => callNode(target, "operator unseal -migrate"),
  status: (target) => callNode(target, "status"),
  log: ({ inPod, configured, namespace, pod, lines }) =>
    inPod && configured.log === undefined ? `kubectl logs -n ${namespace} ${pod} --tail=200` : lines("log"),
  rejoin,
  // Without a known path this may run in a pod, whose BusyBox has no `mv --backup`.
  archive: ({ directory, archive }) =>
    archive === undefined
      ? `${newFileCommand(SOME_ARCHIVE)} && tar -C ${directory} -czpf ${SOME_ARCHIVE} .`
      : `(umask 077 && tar -C ${directory} --exclude='./old-*' -czpf ${archive}.new .) && mv -v --backup=numbered ${archive}.new ${archive}`,
  unarchive: ({ directory, archive }) =>
    [
      `tar -tzf ${archive ?? SOME_ARCHIVE}`,
      archive === undefined
        ? `mkdir -m 700 /OTHER_DISK/NODE_NAME-recovered && mv ${directory}/* /OTHER_DISK/NODE_NAME-recovered`
        : moveDataAside(directory),
      `tar -C ${directory} -xzpf ${archive ?? SOME_ARCHIVE}`,
    ].join(" && "),
  // The server's user owns the directory, so the server can delete the file even if root created it.
  peers: ({ directory }, json) =>
    `(cd ${directory}/raft && printf %s ${shellWord(json.replaceAll(/[\p{C}\u2028\u2029]\s*/gu, ""))} > peers.json && chmod 644 peers.json)`,
  kmsTest: ({ binary }, seal) =>
    seal === "transit"
      ? `${binary} write -address=KMS_ADDRESS transit/encrypt/KEY plaintext=dGVzdA==`
      : (KMS_TESTS.get(seal) ?? ""),
  fix: ({ product }, fixes) => readFixes(fixes).map((fix) => renderFix(fix, product).command),
  connect: (_target, addresses) => connect(addresses),
  newFile: (_target, file) => newFileCommand(file),
  raiseIndex,
  deletePod,
  operator: switchOperator,
  ownerVersion: setOwnerVersion,
  image: setImageOnDelete,
  updateImage,
  scale: (target, replicas) => {
    const object = `statefulset -n ${target.namespace} ${target.statefulSet}`;
    const scale = `kubectl scale ${object} --replicas=${/^\d+$/u.test(replicas) ? replicas : "NUMBER"}`;
    if (replicas !== "0") return scale;
    // An operator's admission policy refuses even a patch that changes nothing, so in that case only check the setting.
    return operatorOf(target).maintenance === undefined
      ? `kubectl patch ${object} --type merge --patch '${RETAIN_CLAIMS}' && ${scale}`
      : `kubectl wait ${object} --timeout=5s --for='${RETAINS_CLAIMS}' && ${scale}`;
  },
} satisfies Record<string, (target: Target, argument: string) => string | readonly string[]>;

export type NodeCommand = keyof typeof BUILDERS;
export const NODE_COMMANDS = Object.keys(BUILDERS) as readonly NodeCommand[];

/**
 * What a person runs for these nodes, one command on each line. An unknown value is a placeholder in capitals.
 * `argument` is the version for the commands that install or check one, the JSON for `peers`,
 * the seal's type for `kmsTest`, the fixes for `fix`, `stop` or `resume` for `operator`, the replicas for `scale`,
 * the addresses for `connect`, joined by commas, the file for `newFile`, and the old cluster's last known raft index for
 * `raiseIndex`.
 */
export function nodeCommand(
  name: NodeCommand,
  nodes: readonly string[],
  context: CommandContext,
  argument = "",
): string {
  const commands = (nodes.length === 0 ? [""] : nodes).map((node) =>
    [BUILDERS[name](resolveTarget(node, context, argument), argument)].flat().join("\n"),
  );
  return [...new Set(commands)].join("\n");
}

/** Fails with a message if the file exists. It precedes a backup command, which would overwrite that file. */
export function newFileCommand(file: string): string {
  return `{ test ! -e ${shellWord(file)} || ! echo 'The file exists. Choose another name.'; }`;
}

/** Addresses come from the servers, so only a plain host and port are used. */
function connect(addresses: string): readonly string[] {
  const targets = addresses.split(",").flatMap((address) => {
    const [, host, ipv6, port] = /^(?:(\w[\w.-]*)|\[([\da-f:.]+)\]):(\d{1,5})$/iu.exec(address) ?? [];
    return port === undefined ? [] : `${host ?? ipv6} ${port}`;
  });
  return (targets.length === 0 ? [`OTHER_NODE ${DEFAULT_CLUSTER_PORT}`] : [...new Set(targets)]).map(
    (target) => `nc -vz -w 5 ${target}`,
  );
}

function callNode({ inPod, namespace, pod, binary, address }: Target, subcommand: string): string {
  return inPod
    ? `kubectl exec -it -n ${namespace} ${pod} -- ${binary} ${subcommand}`
    : `${binary} ${subcommand} -address=${address}`;
}

/** A day of more than 1,000 writes a second. A larger gap would blur Vault's index gauges, which have seven digits. */
const INDEX_GAP = 100_000_000;

/**
 * A restore continues the raft log after the higher of the node's index and the snapshot's. So the temporary cluster
 * restores its own data under an index that no old disk has reached, and the real snapshot stays as it is. Raft then
 * replaces an old disk's data, instead of taking its entries for the new ones. The caller appends the CLI's options.
 */
function raiseIndex({ binary }: Target, oldIndex: string): string {
  const index = /^\d+$/u.test(oldIndex) ? Number(oldIndex) + INDEX_GAP : "NUMBER";
  const repack = [
    'cd "$d"',
    "tar -xzf own.snap state.bin",
    `tar -xzOf own.snap meta.json | sed "s/\\"Index\\":[0-9]*/\\"Index\\":${index}/" > meta.json`,
    "sha256sum meta.json state.bin > SHA256SUMS",
    "tar -czf raised.snap meta.json state.bin SHA256SUMS",
  ];
  const script = [
    "d=$(mktemp -d)",
    `${binary} operator raft snapshot save "$@" "$d/own.snap"`,
    `(${repack.join(" && ")})`,
    `${binary} operator raft snapshot restore -force "$@" "$d/raised.snap"`,
  ];
  return `sh -c ${shellWord(script.join(" && "))} raise-index`;
}

function deletePod(target: Target): string {
  const object = `pod ${target.pod} -n ${target.namespace}`;
  return `${maintenancePrefix(target, object)}kubectl delete ${object}`;
}

function rejoin(target: Target, version: string): string | readonly string[] {
  const { inPod, dataVolume, pod, namespace, directory, lines } = target;
  if (inPod) return [`kubectl delete pvc ${dataVolume}-${pod} -n ${namespace} --wait=false`, deletePod(target)];
  return [
    ...(version === "" ? [] : lines("verify")),
    chainStop(target),
    moveDataAside(directory),
    ...(version === "" ? [] : [chain(target, "install")]),
    chain(target, "start"),
  ].join(" && ");
}

/** SAFETY: the node does not start unless the right binary was installed. */
function startVersion(target: Target, ...before: readonly string[]): string {
  return [...target.lines("verify"), ...before, chain(target, "install"), chain(target, "start")].join(" && ");
}

/** A team's `;`, `||`, `&` or comment would break a chain of commands. */
function chain({ lines }: Target, name: "stop" | "install" | "start"): string {
  return lines(name)
    .map((line) => (/[#&;|]/u.test(line) ? `eval ${shellWord(line)}` : line))
    .join(" && ");
}

/** A team's command may fail if the server is already stopped. */
function chainStop(target: Target): string {
  return target.configured.stop === undefined ? chain(target, "stop") : `{ ${chain(target, "stop")} || true; }`;
}

/**
 * The data stays inside the directory, which may be a mount point. SAFETY: a running server locks vault.db, so its data
 * is never moved, even on the wrong host. In an empty directory, `mkdir` and `flock` create what `mv` needs.
 */
function moveDataAside(directory: string): string {
  // Refuse a directory that is neither empty nor raft's, so that a wrong path is not treated as a node without data.
  const isRaftPath = `{ test -z "$(ls -I lost+found -I node-id -I raft -I 'old-*')" || ls vault.db >/dev/null; }`;
  return `(cd ${directory} && ${isRaftPath} && mkdir -p raft && flock --verbose -w 30 vault.db mv vault.db raft "$(mktemp -d old-XXXXXX)")`;
}
