/**
 * Marks a stored record whose log text has passed this version's redaction. Version 1.2.0 drops the mark when it
 * writes, so its records are recognised after a rollback or a restore too.
 */
export const REDACTION = { redaction: 2 } as const;
