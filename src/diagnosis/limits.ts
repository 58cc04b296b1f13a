export const SLOW_STORAGE_MS = 250;
