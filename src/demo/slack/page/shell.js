/* Shared by all parts of the page: the state, the person who is viewing it, and a way to act as them. */

const params = new URLSearchParams(location.search);

/** Where the reader is. `channel` may be "home", the app's own page. */
export const here = {
  as: params.get("as") ?? "",
  channel: params.get("channel") ?? undefined,
  thread: params.get("thread") ?? undefined,
  state: undefined,
};

/** Takes callbacks that re-render the page, show a short message and open a thread. */
export function createShell({ render, toast, openThread }) {
  const act = async (what) => {
    const response = await fetch("/page/act", {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ as: here.as, ...what }),
    });
    const text = await response.text();
    if (!response.ok) return toast(text);
    const result = JSON.parse(text);
    // Slack shows no error when an event, such as opening the Home, is not acked.
    if (result.outcome === "dispatch_failed" && what.act !== "home")
      toast("sealwatch did not answer within 3 seconds (dispatch_failed)");
    return result;
  };
  const names = () => {
    const { users, groups, channels } = here.state;
    const named = [
      ...users.map(({ id, name }) => [id, name]),
      ...groups.map(({ id, handle }) => [id, handle]),
      ...channels.map(({ id, name }) => [id, name]),
    ];
    return { ...Object.fromEntries(named), [here.state.appUserId]: "sealwatch" };
  };
  return {
    act,
    render,
    names,
    openThread,
    toast,
    state: () => here.state,
    contextOf: (target, errors) => ({
      users: here.state.users,
      names: names(),
      state: here.state.chosen[target],
      errors,
      act: (what) => void act({ target, ...what }),
      suggest: async (part, typed) =>
        (await act({ act: "suggest", target, actionId: part.action_id, typed }))?.options ?? [],
    }),
  };
}

/** Keeps where the reader is in the address, so that a reload or a link leads there. */
export function remember() {
  const entries = ["as", "channel", "thread"].filter((key) => here[key] !== undefined).map((key) => [key, here[key]]);
  history.replaceState(undefined, "", `?${new URLSearchParams(entries)}`);
}
