import { toFailure } from "../../../lib/failure.ts";
import { timeoutSignal } from "../../../lib/running-time.ts";
import type { KeyDescription } from "../key.ts";

export type Rotation = Pick<KeyDescription, "rotatedAt" | "rotatesAt">;

/** Well within the time limit for describing a key, so that a slow response here does not lose the key's state. */
const ROTATION_MS = 5000;

/**
 * Adds an enabled key's rotation, which needs further calls and permissions. If those calls fail, the key's state is
 * still returned.
 */
export async function withRotation(
  description: KeyDescription,
  signal: AbortSignal,
  read: (signal: AbortSignal) => Promise<Rotation>,
): Promise<KeyDescription> {
  if (description.state !== "enabled") return description;
  try {
    return { ...description, ...(await read(AbortSignal.any([signal, timeoutSignal(ROTATION_MS)]))) };
  } catch (error) {
    return { ...description, rotationFailure: toFailure(error) };
  }
}
