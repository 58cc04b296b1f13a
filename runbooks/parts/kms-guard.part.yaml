# Before a planned restart, people test the KMS as they do in a recovery. Without a KMS that works, the run ends.
explicit: true
inputs:
  node: { type: string, pattern: ".*", default: "", description: "The node that restarts next, if it is known." }
  unfinished: { type: string, pattern: ".*", description: What people must know if the run ends here. }
  in_task:
    { type: bool, default: false, description: "The task of the restart asks for the test, so this part does not." }
steps:
  - { id: guard, title: "Must the KMS be tested?", check: cluster.next-step }
  - use: kms-test
    when: is_due
    with:
      task: both
      reason: '${inputs.node == "" ? "A node" : inputs.node} restarts next.'
      seal: ${steps.?guard.?seal.orValue("unknown")}
      node: ${inputs.node}
  - id: no_kms
    title: No node may be stopped
    when: is_due && !steps.?works.?answer.orValue(false) && !has(steps.restore_kms)
    say: "Do not stop any node: the KMS was not seen to work. ${inputs.unfinished}"
    offer: kms-unavailable
    finish: stopped
names:
  # A check that failed and was skipped does not show that the test is needless.
  is_due: "!inputs.in_task && steps.?guard.?needs_kms_test.orValue(true)"
