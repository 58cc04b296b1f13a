/** True if the node is active or could take over. */
export function isUp({ state, isFailing }: { readonly state: string; readonly isFailing?: true }): boolean {
  return (state === "active" || state === "standby") && isFailing !== true;
}
