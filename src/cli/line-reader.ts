import { clearScreenDown, createInterface, cursorTo, moveCursor, type Interface } from "node:readline";
import { Writable } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";

type Input = NodeJS.ReadableStream & { readonly isTTY?: boolean };
type Output = NodeJS.WritableStream & { readonly isTTY?: boolean; readonly columns?: number };

/**
 * `typeAhead` accepts lines that were typed before the prompt appeared. It suits commands, whose meaning does not
 * depend on the question.
 */
export type AskOptions = { readonly typeAhead?: boolean };

/** The notices never quote the text, which may be a key share. */
export const DISCARDED = "  What you typed was discarded, because it did not begin at a question that is still open.";
export const UNFINISHED = "  You began a line before this question appeared. Press Enter to discard it, then answer.";

/**
 * Reads one line per question. SAFETY: in a terminal, only a line that was begun and ended at a question answers it.
 * Piped lines answer the questions in order. The streams are not touched before the first question.
 */
export class LineReader {
  readonly #input: Input;
  readonly #output: Output;
  readonly #buffered: string[] = [];
  #lines: Interface | undefined;
  #waiting: ((line: string | undefined) => void) | undefined;
  #keepsEarlyLines = false;
  #isPrompting = false;
  #hasDiscarded = false;
  #hasEnded = false;
  #chunks = 0;

  constructor(input: Input, output: Output) {
    this.#input = input;
    this.#output = output;
  }

  /** Undefined if the input has ended, or if the signal withdraws the question. */
  async ask(
    question: string,
    signal: AbortSignal,
    { typeAhead = false }: AskOptions = {},
  ): Promise<string | undefined> {
    this.#keepsEarlyLines = typeAhead || this.#input.isTTY !== true;
    const lines = (this.#lines ??= this.#open());
    if (!this.#keepsEarlyLines) await this.#discardEarlyInput(lines, signal);
    const early = this.#buffered.shift();
    if (early !== undefined) return early;
    if (this.#hasEnded || signal.aborted) return undefined;
    this.#isPrompting = true;
    lines.setPrompt(question);
    lines.prompt(true);
    return await this.#nextLine(signal);
  }

  /**
   * Lets `write` print above the open question. The question is then shown again, with what the user has typed so far.
   */
  printAbove(write: () => void): void {
    const rows = this.#erasePrompt();
    write();
    if (rows === undefined) return;
    // readline moves the cursor up by this many rows before it redraws the prompt, so move down first.
    this.#output.write("\n".repeat(rows));
    this.#lines?.prompt(true);
  }

  #open(): Interface {
    const lines = createInterface({ input: this.#input, output: this.#echo(), terminal: this.#output.isTTY === true });
    this.#input.on("data", () => this.#chunks++);
    lines.on("SIGINT", () => process.kill(process.pid, "SIGINT"));
    lines.on("history", (history) => {
      if (!this.#isPrompting) history.shift();
    });
    lines.on("line", (line) => {
      if (this.#waiting !== undefined) this.#waiting(line);
      else if (this.#keepsEarlyLines) this.#buffered.push(line);
      else if (line.trim() !== "") this.#noteDiscarded();
    });
    lines.on("close", () => {
      this.#hasEnded = true;
      this.#waiting?.(undefined);
    });
    return lines;
  }

  /** readline echoes all that it reads. This output drops the echo while no question is open. */
  #echo(): Writable {
    const echo = new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        if (this.#isPrompting) this.#output.write(chunk);
        done();
      },
    });
    return Object.defineProperty(echo, "columns", { get: () => this.#output.columns });
  }

  /**
   * Discards what was typed before the question, including the rest of an unfinished line. Otherwise the final "y" of a
   * half-typed "retry" could be read as the answer yes.
   */
  async #discardEarlyInput(lines: Interface, signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#readPendingInput();
      this.#reportDiscarded();
      if (signal.aborted || this.#hasEnded) return;
      if (!lines.terminal || lines.line.trim() === "") return;
      this.#output.write(`${UNFINISHED}\n`);
      await this.#nextLine(signal);
    }
  }

  /**
   * Reads all input that waits in the terminal's buffer. The event loop polls for input once between two `setImmediate`
   * callbacks, so the buffer is empty when two of them pass without a new chunk.
   */
  async #readPendingInput(): Promise<void> {
    let seen: number;
    do {
      seen = this.#chunks;
      await nextTurn();
      await nextTurn();
    } while (seen !== this.#chunks);
  }

  /** One notice covers all the lines of a paste. */
  #noteDiscarded(): void {
    if (!this.#hasDiscarded) void this.#readPendingInput().then(() => this.#reportDiscarded());
    this.#hasDiscarded = true;
  }

  #reportDiscarded(): void {
    if (this.#hasDiscarded) this.printAbove(() => this.#output.write(`${DISCARDED}\n`));
    this.#hasDiscarded = false;
  }

  async #nextLine(signal: AbortSignal): Promise<string | undefined> {
    return await new Promise<string | undefined>((resolve) => {
      const done = (line: string | undefined): void => {
        this.#waiting = undefined;
        this.#isPrompting = false;
        signal.removeEventListener("abort", withdraw);
        resolve(line);
      };
      const withdraw = (): void => {
        this.#erasePrompt();
        done(undefined);
      };
      this.#waiting = done;
      signal.addEventListener("abort", withdraw, { once: true });
    });
  }

  /** Returns how many rows the cursor went up; undefined if no prompt is on a screen. */
  #erasePrompt(): number | undefined {
    if (!this.#isPrompting || this.#lines?.terminal !== true) return undefined;
    const { rows } = this.#lines.getCursorPos();
    moveCursor(this.#output, 0, -rows);
    cursorTo(this.#output, 0);
    clearScreenDown(this.#output);
    return rows;
  }
}
