/** The message says why and what to do; the caller puts the file in front. */
export class FileTooLargeError extends Error {
  constructor(maxBytes: number) {
    super(`is larger than ${maxBytes / 2 ** 20} MiB; check that it is the right file`);
    this.name = "FileTooLargeError";
  }
}
