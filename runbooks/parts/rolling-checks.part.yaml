# What must hold before any work that takes down one node after another.
explicit: true
inputs:
  work: { type: enum, options: [upgrade, restart], description: What is done to each node. }
  leader: { type: bool, default: true, description: The active node gets a turn too. }
steps:
  - { id: look, title: Check the cluster, include: first-look }
  - id: situation
    title: A node is unavailable
    when: nodes.unsealed < nodes.expected
    say:
      - "Do not ${inputs.work} now: ${nodes.unsealed} of ${nodes.expected} nodes are unsealed, ${nodes.quorum} needed."
      - when: nodes.sealed > 0
        say: "Sealed: ${nodes.sealed_nodes}. Start the runbook sealed-node."
        offer: sealed-node
      - { when: nodes.unreachable > 0, say: "Unreachable: ${nodes.unreachable_nodes}.", offer: recover-cluster }
      - { say: "When every node is back, start this runbook again.", offer: self }
      - { when: inputs.work == "upgrade", say: It resumes an unfinished upgrade. }
    finish: stopped
  - id: problems
    title: A problem blocks the ${inputs.work}
    when: inputs.leader && has(problems) && (problems.forbids.restart != "" || problems.forbids.step_down != "")
    say:
      - "Do not ${inputs.work} now: that restarts every node and changes the leader."
      - { when: problems.forbids.restart != "", say: "${problems.forbids.restart}" }
      - { when: problems.forbids.step_down != "", say: "${problems.forbids.step_down}" }
      - ${problems.helps}
    finish: stopped
  - id: ceremonies
    title: Is a rekey or generate-root in progress?
    when: inputs.leader
    check: vault.key-ceremonies
    expect: "!result.under_way"
    otherwise:
      { finish: stopped, say: "Do not ${inputs.work} now: ${result.summary}. A restart would lose their progress." }
names:
  problems: steps.look.problems
  nodes: steps.look.nodes
