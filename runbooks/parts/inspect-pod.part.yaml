# What Kubernetes knows about why a node is sealed or down.
explicit: true
inputs:
  node: { type: node, description: The node whose pod is read. }
steps:
  - { id: pod, title: Pod, check: kubernetes.pod, with: &node { node: "${inputs.node}" }, onFailure: continue }
  - id: host
    title: Kubernetes node
    when: has(steps.pod) && steps.pod.host != ""
    check: kubernetes.host
    with: *node
    onFailure: continue
  - { id: events, title: Warning events, check: kubernetes.events, with: *node, onFailure: continue }
  - id: crash
    title: Errors before the last restart
    when: has(steps.pod) && steps.pod.restarts > 0
    check: kubernetes.logs
    with:
      node: ${inputs.node}
      previous: true
      since: 1h
      pattern: error|fatal|panic|shutdown
      audit: false
      lines: 5
    onFailure: continue
  - id: log
    title: Log lines about the seal
    when: has(steps.pod) && steps.pod.found
    check: kubernetes.logs
    with: { node: "${inputs.node}", since: 1h, pattern: seal, audit: false, lines: 5 }
    onFailure: continue
  - id: pod_trouble
    title: What Kubernetes reports
    when: has(steps.pod) && (pod_unhealthy || host_unhealthy)
    say:
      - ${steps.pod.summary}.
      - when: steps.pod.last_exit.startsWith("OOMKilled")
        say: It may run out of memory again until its limit is raised.
      - when: host_unhealthy
        say: ${steps.host.summary}.
      - when: has(steps.crash) && steps.crash.count > 0
        say: |

          ```
          ${steps.crash.lines.join("\n")}
          ```
      - elseWhen: has(steps.events) && steps.events.count > 0
        say: Its warning events are under Details.
names:
  pod_unhealthy: steps.pod.restarts > 0 || steps.pod.phase != "Running" || steps.pod.waiting != ""
  host_unhealthy: has(steps.host) && steps.host.troubles.size() > 0
