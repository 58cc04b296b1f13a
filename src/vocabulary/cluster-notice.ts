type Operations = {
  readonly inCharge?: { readonly says: string } | undefined;
  readonly upgrade?: string | undefined;
  readonly next?: { readonly isRunInCharge?: true } | undefined;
};

/**
 * The line above a cluster's problems. It names the run in charge, unless the next action already does. Without such a
 * run, it describes the upgrade.
 */
export function noticeOf({ inCharge, upgrade, next }: Operations): string | undefined {
  if (inCharge === undefined) return upgrade;
  return next?.isRunInCharge === true ? undefined : inCharge.says;
}
