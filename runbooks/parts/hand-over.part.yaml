# The active node steps down, and the part ends when a leader has outlasted its return to the election.
explicit: true
inputs:
  node: { type: node, description: The active node. }
steps:
  - id: step_down
    title: Make `${inputs.node}` step down
    do: vault.step-down
    with: { node: "${inputs.node}" }
  - id: settled
    title: Wait for a stable leader
    needs: step_down
    wait: vault.stability
    # A node that has stepped down stands for election again after 10 s.
    until: result.stable && result.leads_seconds >= 15
    timeout: 2m
