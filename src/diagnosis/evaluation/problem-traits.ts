/** The rules of `sealwatch doctor` that report problems of the diagnosis. */
export type DoctorRule =
  | "reachable"
  | "sealed"
  | "identity"
  | "leader"
  | "members"
  | "certificate"
  | "kms-keys"
  | "secret-delivery"
  | "clock"
  | "version"
  | "telemetry";

/** How a problem bears on the cluster's condition, on exit codes, on urgency and on remedies. */
export type ProblemTraits = {
  /**
   * Default: the cluster is Degraded.
   * - `outage`: it is Down, because requests fail although a node may be active.
   * - `maintenance`: it is Degraded, but this is never shown as the cause of an incident.
   * - `advisory`: it stays Healthy. Months of Degraded for planned work would teach people to ignore the word.
   */
  readonly impact?: "outage" | "maintenance" | "advisory";
  /**
   * When a recovery has people fix it; default: never, because it follows from the nodes' states or leaves them alone.
   * - `first`: no node may be touched while it lasts.
   * - `kms`, `leader`: before nodes are brought back.
   * - `node`: its node is not healthy while it lasts.
   * - `last`: after everything else.
   */
  readonly recovery?: "first" | "kms" | "leader" | "node" | "last";
  /** Default: the rule `problems`. */
  readonly doctorRule?: DoctorRule;
  /** `doctor` exits with 1 whatever its severity. Scripts rely on that. */
  readonly failsDoctor?: true;
  /** `doctor` reads its source itself, and explains there why it is unknown. */
  readonly hasDoctorCheck?: true;
  /** It forbids a restart only for the quorum's sake, so a node that does not vote now may be restarted. */
  readonly protectsQuorum?: true;
  /** Unsealing restores the quorum. A recovery with `peers.json` passes through this state. */
  readonly isQuorumSealed?: true;
  /**
   * When sealwatch's own alert is raised; default: after a few polls. `by-nodes` counts from the last node's failure,
   * and ends once a node can be spared. `when-settled` waits for `settlesMs`.
   */
  readonly urgency?: "by-nodes" | "when-settled";
  /** During an `upgrade` it raises no alert of sealwatch's own. During a `rebuild` it does not forbid unsealing. */
  readonly expectedDuring?: "upgrade" | "rebuild";
  /** Other teams' work, which may take weeks. It is listed last, and only a run for its own alert waits for it. */
  readonly isBacklog?: true;
  /** Alerts that single out a case of its own alert. */
  readonly narrowerAlerts?: readonly string[];
  /** Requests to a cluster that is up are slow or fail, so a status update says so. Default: if it has a `clientRank`. */
  readonly affectsRequests?: boolean;
  /** Set if clients fail while the nodes may be healthy. The runbook clients-failing takes the lowest first. */
  readonly clientRank?: number;
};
