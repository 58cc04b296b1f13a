import type { FailureError, Obstacle } from "../lib/failure.ts";
import type { NodeReading } from "./node-state.ts";

/** What is wrong between sealwatch and nodes that are there, of one and of several, and what to do about it. */
type Words = { readonly one: string; readonly many: string; readonly todo: string };

const OBSTACLES: Record<Exclude<Obstacle, "own-side">, Words> = {
  "certificate-expired": {
    one: "its certificate has expired",
    many: "their certificates have expired",
    todo: "renew what has expired, and have each server read it (SIGHUP, no restart)",
  },
  "certificate-not-yet-valid": {
    one: "its certificate is not valid yet",
    many: "their certificates are not valid yet",
    todo: "compare the clocks of the servers with that of sealwatch",
  },
  "certificate-name": {
    one: "its certificate has another name",
    many: "their certificates have other names",
    todo: "set tls.serverName in sealwatch's configuration to a name that is in the certificate",
  },
  "certificate-authority": {
    one: "its certificate is from an authority that sealwatch does not know",
    many: "their certificates are from an authority that sealwatch does not know",
    todo: "set tls.caFile in sealwatch's configuration to the authority's certificate",
  },
  "certificate-refused": {
    one: "its certificate is not accepted",
    many: "their certificates are not accepted",
    todo: "look at the certificate: it may be revoked, or not made for servers",
  },
  "not-tls": {
    one: "it does not speak TLS",
    many: "they do not speak TLS",
    todo: "check the port, and whether the address must begin with http://",
  },
  "connection-ended": {
    one: "it takes sealwatch's connections and ends them",
    many: "they take sealwatch's connections and end them",
    todo: "set tls.certFile and tls.keyFile in sealwatch's configuration: the server may want a client certificate",
  },
};

const LIMITED: Words = {
  one: "a request limit refuses sealwatch",
  many: "a request limit refuses sealwatch",
  todo: "raise the limit from another address",
};

/**
 * Names in words the nodes that do not tell their health and are not lost for all that we know; undefined when there is none. Only a node
 * that refuses connections, is silent, or cannot be found may be lost.
 */
export function describeRefusing(readings: readonly NodeReading[]): string | undefined {
  const refusing = readings.flatMap(({ node, state, failure }) =>
    failure !== undefined && (state === "unknown" || failure.obstacle !== undefined)
      ? [{ name: node.name, words: wordsOf(failure) }]
      : [],
  );
  const kinds = [...new Set(refusing.map(({ words }) => words))];
  const sentences = kinds.map((words) => {
    const names = refusing.filter((node) => node.words === words).map(({ name }) => name);
    if (typeof words === "string") return `nothing says that ${inWords(names)} is lost: ${words}`;
    return `${inWords(names)} ${names.length === 1 ? `is there: ${words.one}` : `are there: ${words.many}`}; ${words.todo}`;
  });
  return sentences.length === 0 ? undefined : sentences.join(". ");
}

function wordsOf({ obstacle, reason, message }: FailureError): Words | string {
  if (obstacle !== undefined && obstacle !== "own-side") return OBSTACLES[obstacle];
  return reason === "rate-limited" ? LIMITED : message;
}

/** Writes names as in a sentence: "a", "a and b", "a, b and c". */
export function inWords(names: readonly string[]): string {
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}
