/**
 * Built-in phrases that the tests shipped with 0.1.0 and 1.0.0 quote, and their wording today. People have copied those
 * tests. Names and measured values carry over, so a wrong one still fails.
 */
const REWORDED: readonly (readonly [released: string | RegExp, today: string])[] = [
  // Problems
  ["takes connections and does not answer", "accepts connections, but times out"],
  ["run with their data", "are running with their data"],
  ["no node leads", "there is no leader"],

  // The runbook that comes next
  [/(?<=^|runbook )(?:no-leader|sealed-node(?: for [\w-]+(?:, [\w-]+)*)?)(?=\.|$)/gu, "recover-cluster"],

  // Gates, keys and peers.json
  ["NOBODY GETS ANY SECRET from", "every client loses"],
  ["NOBODY GETS ANY SECRET", "Full outage"],
  ["none more may be lost", "failure tolerance 0"],
  [/\b(\d+) more may be lost/gu, "failure tolerance $1"],
  ["asked no key service", "checked no KMS"],
  [/"NODE_ID of ([^"]+)"/gu, "<node_id of $1>"],
  [/"CLUSTER_ADDR of ([^"]+)"/gu, "<cluster_addr of $1>"],

  // Certificates
  ["(leads)", "(active)"],
  [/\bends in (?=\d)/gu, "expires in "],
  [/\bENDED (?=\d)/gu, "expired "],
  ["good until", "valid until"],

  // Latency
  [/nobody asked anything(?: within [\d.]+ s)?/gu, "no client traffic"],
  ["a request took", "requests average"],
  ["ms of a request", "ms per request"],
  [/(?:; )?the device (\S+) alone ([\d.]+ ms)/gu, " (device $1 $2)"],
  ["reads did not within", "reads timed out after"],
  ["and neither did its metrics", "as did sys/metrics"],
  [/(?:and )?\b(\d+) revocations wait/gu, "$1 revocations queued"],
  [/the seal took ([\d.]+ ms)(?: a call)?/gu, "seal call $1"],
  ["requests were served at a time", "requests in flight"],
  ["% of them of", "% from"],
  [/most on (\S+), which answers ([\d.]+) a second/gu, "mostly on $1 ($2 requests/s)"],
  [/a write took ([\d.]+ ms)(?: until a majority had it,?)?/gu, "Raft commit $1"],
  [/\b([\d.]+) of them on the leader's own disk/gu, "(leader disk $1 ms)"],
  [
    /but the leader's disk only (\S+) ms and the followers' at most (\S+); the way to the followers and back took (\S+) ms/gu,
    "(round trip $3 ms, leader disk $1 ms, follower disk $2 ms)",
  ],
  [/(?:the leader's machine has )?\b([\d.]+) % of its memory left/gu, "$1 % of memory available"],
];

/** A test's quote in the current wording; unchanged if it has none of the released phrases. */
export function toCurrentWording(quote: string): string {
  return REWORDED.reduce((text, [released, today]) => text.replaceAll(released, today), quote);
}

/** Built-in phrases that have changed since 1.1.0 or 1.2.0. */
const SINCE_1_1: readonly (readonly [today: string | RegExp, released: string])[] = [
  [
    "cannot check it yet: it takes two readings of the counters; try again in a few seconds",
    "cannot tell it by one look: counters must be seen to move; look again in some seconds",
  ],
  ["the check ran out of time; try again in a few seconds", "there was no time left; look again in some seconds"],
  ["sys/seal-status; try again", "sys/seal-status; look again"],
  ["after it becomes active", "after it begins to lead"],
  ["a Vault standby does not report it", "a standby of Vault does not tell"],
  ["is active without a majority of the nodes", "leads without a majority of the nodes"],
  ["it takes a minute to rule out a brief spike", "it takes a minute of watching to tell that from chance"],
  ["Or fail over to another node", "Or let another node lead"],
  ["Each active node of", "Whichever node leads"],
  ["why its process exits", "why its process ends"],
  [", none has completed for", ", none has ended for"],
  ["are available: there is no leader", "are running with their data: there is no leader"],
  ["tokens were revoked with it", "tokens ended with it"],
  ["it is unknown which of them", "nothing tells which of them"],
  [/even a small audited request to (\S+)[.]/gu, "the smallest request to $1 that it must audit."],
  ["takes a second or more for even a small request", "takes a second or more for the smallest request"],
  ["still handles requests, and a restart", "still serves, and a restart"],
  ["is active and handles requests", "leads and serves"],
  ["any one unsealed node can become active", "any one unsealed node can lead"],
  ["they seem to be the wrong ones", "they seem not to fit"],
  ["that is expected only during an upgrade", "that is right during an upgrade, and not for days"],
  ["would report success without a login", "would answer well without a login"],
  ["or was elected less than 10 s ago", "or leads for less than that"],
  ["is active in another cluster (", "leads another cluster ("],
  ["does not report a leader (sealed or unreachable)", "does not say (sealed, or silent)"],
  ["a running leader, so there is a quorum", "a living leader, so a majority serves"],
  ["is the only node, so its restart", "serves alone, so its restart"],
  ["let them finish or cancel it first", "let them end or cancel it first"],
  ["do not restart any node", "restart no node"],
  ["` is the leader.", "` leads."],
  ["Before it is closed, make sure", "Before the last approval, make sure"],
  ["last exited with", "last ended with"],
  ["its host answers, but its port is closed", "its host answers, but nothing listens on its port"],
  ["not listening", "not running"],
];

/** A text as 1.1.0 worded it, so that a quote of any part of it still matches. */
export function toReleasedWording(text: string): string {
  return SINCE_1_1.reduce((result, [today, released]) => result.replaceAll(today, released), text);
}

const BINARY_CHECK = /^\.\/\w+ version \| grep '[^']*' && /u;

/**
 * Up to 1.1.0, the commands that are now chained to a check of the binary stood alone, and kubectl's `-n` had no fixed
 * position. A test may expect either form.
 */
export function inExpectedForm(commands: readonly string[], expected: readonly string[]): readonly string[] {
  const isChained = expected.some((command) => BINARY_CHECK.test(command));
  return commands
    .flatMap((command) =>
      !isChained && BINARY_CHECK.test(command)
        ? command.replace(BINARY_CHECK, "").split(/ && (?=mv RAFT_PATH |install -m )/u)
        : command,
    )
    .map((command, at) =>
      namespaceFirst(command) === namespaceFirst(expected[at] ?? "") ? (expected[at] ?? "") : command,
    );
}

function namespaceFirst(command: string): string {
  return command.replaceAll(/\bkubectl((?: (?!-- )[\w./-]+){0,3}) -n (\S+)/gu, "kubectl -n $2$1");
}
