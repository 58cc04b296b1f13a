import { Agent, request } from "node:http";
import { text } from "node:stream/consumers";

/** What the parent process writes to the standard input, and then leaves open: when it closes, this program exits. */
export type RequestLoop = {
  readonly address: string;
  readonly token: string;
  readonly method: "GET" | "POST";
  /** Path below `/v1/`; `#` is another number each time. */
  readonly path: string;
  readonly body: string;
  /** How many requests are under way at a time. */
  readonly parallel: number;
  /** The time between a response and the next request. With 0 the rate depends on the machine: use it only to saturate one. */
  readonly pauseMs: number;
};

const BACK_OFF_MS = 200;

/**
 * Repeats one request; pauses after a 429 or a broken connection, as Vault's own clients do. Prints each status once,
 * on its own line.
 */
function loop(settings: RequestLoop): void {
  const agent = new Agent({ keepAlive: true, maxSockets: settings.parallel });
  const seen = new Set<number>();
  let number = 0;
  const send = (): void => {
    const { address, path, method, token, body, pauseMs } = settings;
    const url = `${address}/v1/${path.replace("#", String(number++))}`;
    const outgoing = request(url, { agent, method, headers: { "x-vault-token": token } }, (response) => {
      const { statusCode = 0 } = response;
      if (!seen.has(statusCode)) process.stdout.write(`${statusCode}\n`);
      seen.add(statusCode);
      response.resume();
      response.on("end", () => void setTimeout(send, statusCode === 429 ? BACK_OFF_MS : pauseMs));
    });
    outgoing.on("error", () => void setTimeout(send, BACK_OFF_MS));
    outgoing.end(body);
  };
  for (let each = 0; each < settings.parallel; each++) send();
}

process.stdin.once("readable", () => {
  const first = process.stdin.read() as Buffer | null;
  loop(JSON.parse(String(first)) as RequestLoop);
  void text(process.stdin).then(() => process.exit(0));
});
