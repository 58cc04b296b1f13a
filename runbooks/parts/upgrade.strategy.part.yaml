# Makes sure that Kubernetes replaces no pod by itself, and that a new pod gets the new version.
steps:
  - id: template
    title: Would a new pod run ${inputs.version}?
    check: kubernetes.stateful-set
    expect: result.version in [inputs.version, ""]
    shows:
      both:
        - ${result.summary}.
        - when: result.rolling && result.outdated_names.size() > 0
          warning: "*Kubernetes is replacing ${result.outdated_names} by itself*, whichever node is active."
    otherwise:
      finish: stopped
      say: "Do not delete a pod: it would come back with ${result.version}. Start this runbook again to set the image."
      offer: self
  - id: pause_again
    title: Pause the rolling update
    when: k8s.acts && has(steps.template) && steps.template.rolling
    do: kubernetes.pause-rollout
  - id: on_delete
    title: Set the update strategy to `OnDelete`
    when: has(steps.template) && steps.template.rolling && !has(steps.pause_again)
    manual: Until then, Kubernetes replaces pods by itself, and may take the active node before a standby.
    commands:
      - >-
        kubectl patch statefulset ${k8s.stateful_set} -n ${k8s.namespace} -p
        '{"spec":{"updateStrategy":{"type":"OnDelete","rollingUpdate":null}}}'
    watch: { check: kubernetes.stateful-set, every: 2s, until: "!result.rolling" }
