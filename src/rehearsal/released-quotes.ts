/**
 * Built-in phrases that the tests shipped with 0.1.0 and 1.0.0 quote, and their wording today. People have copied those
 * tests. Names and measured values carry over, so a wrong one still fails.
 */
const REWORDED: readonly (readonly [released: string | RegExp, today: string])[] = [
  // Problems
  ["takes connections and does not answer", "accepts connections, but times out"],
  ["run with their data", "are running with their data"],
  ["no node leads", "there is no leader"],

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

/** A test's quote as sealwatch words it today; unchanged if it has none of the released phrases. */
export function inTodaysWords(quote: string): string {
  return REWORDED.reduce((text, [released, today]) => text.replaceAll(released, today), quote);
}

const BINARY_CHECK = /^\.\/\w+ version \| grep '[^']*' && /u;

/** Up to 1.1.0, the commands that are now chained to a check of the binary stood alone. A test may expect either form. */
export function withoutBinaryCheck(commands: readonly string[], expected: readonly string[]): readonly string[] {
  if (expected.some((command) => BINARY_CHECK.test(command))) return commands;
  return commands.flatMap((command) =>
    BINARY_CHECK.test(command)
      ? command.replace(BINARY_CHECK, "").split(/ && (?=mv RAFT_PATH |install -m )/u)
      : command,
  );
}
