# Finds out before any work whether sealwatch can save a snapshot. If it cannot, people fix that or take it themselves.
explicit: true
steps:
  - { id: destination, title: "Can a snapshot be saved?", check: backup.destination }
  - id: own_snapshot
    title: sealwatch cannot save the snapshot
    when: has(steps.destination) && !steps.destination.ready
    ask: ${steps.destination.summary} Will you take the snapshot yourself instead?
    answer: { type: bool }
    labels: { "yes": I will take it myself, "no": Stop and fix it }
  - id: no_destination
    title: Fix the backup destination first
    needs: { own_snapshot: false }
    say: ${steps.destination.summary} Then start this runbook again.
    offer: self
    finish: stopped
