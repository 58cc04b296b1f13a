# yaml-language-server: $schema=../../docs/runbook-test.schema.json
runbook: inspect-pod.part
inputs: { cluster: prod, node: vault-2 }
tests:
  - name: a running pod's log and events stay under Details
    cluster:
      faults: [{ seal: vault-2 }]
      kubernetes: { log: ["core: vault is sealed", "raft: heartbeat"], events: { Unhealthy: Readiness probe failed } }
    expect:
      neverReaches: [pod_trouble]
      outcome: resolved
      says: ["core: vault is sealed", Readiness probe failed]
      saysNot: ["raft: heartbeat"]

  - name: a pod that crashes is shown with the errors of its last run
    cluster: { faults: [{ stop: vault-2 }], kubernetes: { log: ["Error initializing storage: read-only file system"] } }
    expect: { reaches: [pod_trouble], outcome: resolved, says: [CrashLoopBackOff, read-only file system] }

  - name: what the Role does not allow stops nothing
    cluster: { faults: [{ stop: vault-2 }], kubernetes: {} }
    changes: [{ when: pod, is: ended, do: [{ kubernetes: { deny: [get pods, list events] } }] }]
    expect:
      failures:
        - { step: host, reason: denied }
        - { step: events, reason: denied }
        - { step: crash, reason: denied }
        - { step: log, reason: denied }
      outcome: resolved

  - name: the events are read although the pod cannot be
    cluster: { kubernetes: { deny: [get pods] } }
    expect: { reaches: [events], failures: [{ step: pod, reason: denied }], outcome: resolved }
