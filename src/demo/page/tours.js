/*
 * The guided tours. A step is over when sealwatch has seen its effect, not when a button was pressed. A step without
 * `isOver` only shows something, and has a Next button. `state.runs` has the runs since the tour began.
 */

const runOf = (state, runbook) => state.runs.find((run) => run.runbook === runbook);
const fires = (alert) => (state) => state.alerts.some(({ name }) => name === alert);
const started = (runbook) => (state) => runOf(state, runbook) !== undefined;
const resolved = (runbook) => (state) => runOf(state, runbook)?.state === "resolved";
const approved = (times) => (state) => runOf(state, "lost-peer")?.approvals >= times;
const nodeIn = ({ nodes }, wanted) => nodes.find(({ cluster, state }) => cluster === "prod" && state === wanted)?.name;

/** Finds a button by its name; with `nodeState`, that of a node in this state. */
const button = (name, nodeState) => (state) =>
  state.buttons.find(
    (each) => each.name === name && (nodeState === undefined || each.node === nodeIn(state, nodeState)),
  );

const ofPayments = (name) => (state) => state.buttons.find((each) => each.cluster === "payments" && each.name === name);

const share = button("Enter a share", "sealed");

/** The next button that brings prod back to health. A node is started only when its other faults are gone. */
function repair(state) {
  const faults = state.buttons.filter(({ cluster, isOn }) => cluster === "prod" && isOn);
  return faults.find(({ name }) => name !== "Start") ?? faults[0] ?? share(state);
}

const start = (runbook, text) => ({
  text: `${text} Type /vault ${runbook} prod in the channel, and start the run.`,
  isOver: started(runbook),
});

/** Comes before every tour. */
export const PREPARE = {
  text: "This tour needs a healthy cluster. Undo the faults of prod, and let its alerts resolve.",
  button: repair,
  isOver: (state) =>
    repair(state) === undefined &&
    state.alerts.every(({ cluster }) => cluster !== "prod") &&
    state.nodes.every((node) => node.cluster !== "prod" || ["active", "standby"].includes(node.state)),
};

const SEALED_NODE = [
  {
    text: "It is 03:02. Seal a standby of prod, and watch its metric and the alert.",
    button: button("Seal", "standby"),
    isOver: fires("VaultNodeSealed"),
  },
  {
    text: "The alert's card is in the chat. As alice, press Open runbook on it, then open its thread.",
    isOver: started("sealed-node"),
  },
];

export const TOURS = {
  "A sealed and a lost node": [
    ...SEALED_NODE,
    {
      text: "The run asks for two key shares. They go to the node itself, never into the chat: press Enter a share twice.",
      button: share,
      isOver: resolved("sealed-node"),
    },
    {
      text: "The run saw the node catch up, and ended. Now a machine is lost for good: destroy a standby.",
      button: button("Destroy", "standby"),
      isOver: (state) => button("Start")(state) && fires("VaultQuorumAtRisk")(state),
    },
    {
      text: "Close the thread, and press Open runbook on the new card. In its thread, answer that the machine is gone, and confirm that.",
      isOver: approved(0),
    },
    {
      text: "Removing a node cannot be undone, so two other people must approve. Choose bob above, press Approve and type prod.",
      isOver: approved(1),
    },
    {
      text: "Choose carol, who also has a direct message under Messages. Approve in the thread, or on the run's web page, which works when Slack does not.",
      isOver: approved(2),
    },
    {
      text: "sealwatch checked the facts again, made the call and saw its effect. Press Finish without it.",
      isOver: resolved("lost-peer"),
    },
  ],
  "No leader": [
    {
      text: "The active node of prod crashes. A standby takes over by itself.",
      button: button("Kill", "active"),
      isOver: fires("VaultQuorumAtRisk"),
    },
    {
      text: "The other standby crashes too, so one node of three cannot stay active.",
      button: button("Kill", "standby"),
      isOver: fires("VaultNoActiveNode"),
    },
    {
      text: "Press Open runbook on the card of VaultNoActiveNode, then open its thread.",
      isOver: started("no-leader"),
    },
    {
      text: "Answer that the nodes can come back. Then start them and enter their shares, as the run asks.",
      button: repair,
      isOver: resolved("no-leader"),
    },
  ],
  "Slow requests": [
    {
      text: "The disks of payments run out of burst credits.",
      button: ofPayments("Slow disk"),
      isOver: fires("VaultRaftCommitsSlow"),
    },
    { text: "Press Open runbook on the alert's card, then open its thread.", isOver: started("high-latency") },
    {
      text: "The run measures for five seconds, and names the disks. Then repair them. It ends after three fast measurements.",
      button: ofPayments("Fast disk"),
      isOver: resolved("high-latency"),
    },
  ],
  "An emergency seal": [
    start("emergency-seal", "A root token of prod has leaked."),
    {
      text: "In the thread, choose Seal the cluster, and confirm the tasks. Then approve as bob and as carol. If the run asks you to stop a node, press Kill on that node.",
      isOver: (state) => nodeIn(state, "active") === undefined && nodeIn(state, "standby") === undefined,
    },
    start(
      "reopen-after-seal",
      "The run watches that no node opens again. Now the leak is closed, so close the thread.",
    ),
    {
      text: "Follow the new thread as alice. The demo has no attacker and no firewall, so confirm those tasks. Enter shares at a node only when the run names that node.",
      isOver: resolved("reopen-after-seal"),
    },
  ],
  "An upgrade": [
    start("upgrade", "Upgrade prod to the version that its Install buttons name."),
    {
      text: "Follow the thread, and approve as bob when it asks. The buttons of a node stand for the commands: Kill stops it, Install and Start bring it back, and two shares unseal it. No alert fires meanwhile.",
      isOver: resolved("upgrade"),
    },
  ],
  "A second failure in a run": [
    ...SEALED_NODE,
    {
      text: "While the run waits for key shares, the other standby crashes.",
      button: button("Kill", "standby"),
      isOver: fires("VaultNoActiveNode"),
    },
    {
      text: "prod is down. Close the thread: the new alert names alice and her run. Choose bob above, and press Join on that alert to catch up.",
    },
    {
      text: "Go back to the thread of the run. Unsealing is still the fastest way to a leader: enter two shares.",
      button: share,
      isOver: (state) => nodeIn(state, "sealed") === undefined,
    },
    {
      text: "The run does not end there: it goes on to the crashed node. When it asks, start that node and unseal it.",
      button: repair,
      isOver: resolved("sealed-node"),
    },
  ],
  "A node will not start": [
    {
      text: "A certificate renewal goes wrong: a standby restarts without its TLS key.",
      button: button("Lose TLS key", "standby"),
      isOver: fires("VaultQuorumAtRisk"),
    },
    {
      text: "sealwatch follows the node's log, and quotes why it exits. Press Open runbook on the alert, then open its thread.",
      isOver: started("lost-peer"),
    },
    {
      text: "The run says to fix what the log line reports. Then start the node and enter two shares; the run follows by itself.",
      button: repair,
      isOver: resolved("lost-peer"),
    },
  ],
  "A client fails after a write": [
    {
      text: "The application checkout reads a secret twice a second. dave deletes it by mistake.",
      button: button("Delete a secret"),
      isOver: button("Undelete it"),
    },
    {
      text: "Every node is healthy, but the audit log shows the failures. The alert comes after 25 seconds of them.",
      isOver: fires("VaultClientErrors"),
    },
    {
      text: "The card names the caller, its error and dave's write. Press Open runbook on it, then open its thread.",
      isOver: started("clients-failing"),
    },
    {
      text: "Undelete the secret, as the run says. It ends when checkout has succeeded for about 15 seconds.",
      button: button("Undelete it"),
      isOver: resolved("clients-failing"),
    },
  ],
};
