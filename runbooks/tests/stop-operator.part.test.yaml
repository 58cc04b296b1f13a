# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: stop-operator.part
inputs: { cluster: prod, operator: the operator }
tests:
  - name: an unknown operator's Deployment is looked up
    people: [{ at: stop_operator, confirm: true }]
    expect: { outcome: resolved, says: [kubectl get deployments -A] }

  - name: it is skipped
    people: [{ at: stop_operator, skip: no access }]
    expect: { outcome: resolved, reaches: [stop_operator] }

  - name: it is aborted
    people: [{ at: stop_operator, abort: not now }]
    expect: { outcome: aborted }
