import { readFileSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { createInterface } from "node:readline";
import { setTimeout as delay } from "node:timers/promises";

/**
 * The parent process writes a list of these loops as one line to standard input. This program exits when that input
 * closes.
 */
export type RequestLoop = {
  readonly address: string;
  /** After a failure, a request goes to the next address, and later requests stay there. */
  readonly fallbacks?: readonly string[];
  readonly caFile?: string;
  readonly token: string;
  readonly method: "GET" | "POST";
  /** Path below `/v1/`. Here and in the body, `#` is the request's number. */
  readonly path: string;
  readonly body: string;
  /** How many requests are under way at a time. */
  readonly parallel: number;
  /**
   * The pause between a response and the next request. With 0, the rate depends on the machine, so use 0 only to
   * saturate it.
   */
  readonly pauseMs: number;
  /** Default: none. */
  readonly timeoutMs?: number;
  /** A second client reads back the acknowledged writes, alternating between the newest write and an older one. */
  readonly readsBack?: boolean;
};

/** One line of the standard output. */
export type RequestResult = {
  /** The index of its loop. */
  readonly loop: number;
  readonly method: RequestLoop["method"];
  readonly number: number;
  /** 0 without a response. */
  readonly status: number;
  /** Unix milliseconds. */
  readonly from: number;
  readonly to: number;
};

/** Vault's own clients also pause after a 429 or a broken connection. */
const BACK_OFF_MS = 200;

const isSuccess = (status: number): boolean => status >= 200 && status < 300;

function start(settings: RequestLoop, loop: number): void {
  const acknowledged: number[] = [];
  const repeat = async (client: Client, nextNumber: () => number): Promise<never> => {
    for (;;) {
      const [number, from] = [nextNumber(), Date.now()];
      const status = await client.send(number);
      const result: RequestResult = { loop, method: client.method, number, status, from, to: Date.now() };
      process.stdout.write(`${JSON.stringify(result)}\n`);
      if (
        settings.readsBack === true &&
        client.method === "POST" &&
        isSuccess(status) &&
        acknowledged.push(number) === 1
      )
        void repeat(createClient({ ...settings, method: "GET", body: "" }), nextRead);
      await delay(status === 429 || status === 0 ? Math.max(BACK_OFF_MS, settings.pauseMs) : settings.pauseMs);
    }
  };
  let [sent, reads] = [0, 0];
  const nextRead = (): number => acknowledged.at(++reads % 2 === 0 ? -1 : reads % acknowledged.length) ?? 0;
  const client = createClient(settings);
  for (let each = 0; each < settings.parallel; each++) void repeat(client, () => sent++);
}

type Client = { readonly method: RequestLoop["method"]; readonly send: (number: number) => Promise<number> };

function createClient(settings: RequestLoop): Client {
  const { address, fallbacks = [], caFile = "", token, method, path, body, timeoutMs } = settings;
  const addresses = [address, ...fallbacks];
  const { Agent, request } = caFile === "" ? http : https;
  const agent = new Agent({ keepAlive: true, ...(caFile !== "" && { ca: readFileSync(caFile) }) });
  const sendTo = async (base: string, number: string): Promise<number> =>
    await new Promise((resolve) => {
      const limit = timeoutMs === undefined ? {} : { signal: AbortSignal.timeout(timeoutMs) };
      const options = { agent, method, headers: { "x-vault-token": token }, ...limit };
      request(`${base}/v1/${path.replace("#", number)}`, options, (response) => {
        response.resume().on("close", () => resolve(response.statusCode ?? 0));
      })
        .on("error", () => resolve(0))
        .end(body.replace("#", number));
    });
  let turn = 0;
  const send = async (number: number): Promise<number> => {
    for (let tried = 1; ; tried++) {
      const status = await sendTo(addresses[turn % addresses.length] ?? address, String(number));
      if (!isSuccess(status)) turn++;
      if (isSuccess(status) || tried === addresses.length) return status;
    }
  };
  return { method, send };
}

createInterface({ input: process.stdin })
  .once("line", (line) => {
    for (const [index, settings] of (JSON.parse(line) as readonly RequestLoop[]).entries()) start(settings, index);
  })
  .once("close", () => process.stdout.write("", () => process.exit(0)));
