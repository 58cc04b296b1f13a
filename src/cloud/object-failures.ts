import { FailureError } from "../lib/failure.ts";

/** The destination responds, but has no such object. A missing bucket has the reason `not-found` too, but is not this. */
export class NoSuchObject extends FailureError {
  constructor(message: string) {
    super({ reason: "not-found", retryable: false, message });
  }
}

/** The object is in a storage class from which it must be restored before it can be read. */
export class Archived extends FailureError {
  constructor(message: string) {
    super({ reason: "denied", retryable: false, message });
  }
}
