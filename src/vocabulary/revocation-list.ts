/** A list's name is also its file name, so it has no dots or slashes. */
export const REVOCATION_LIST_NAME = /^[a-z0-9][a-z0-9_-]{0,63}$/u;

/**
 * At most this many tokens per call, because the approvers must be able to review them. For a larger leak, close the
 * role or revoke the prefix.
 */
export const MAX_REVOKED = 100;
