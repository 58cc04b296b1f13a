# Chooses the next node of a rolling restart, and ends the run if its restart would do harm.
explicit: true
steps:
  - id: steady
    title: Wait for the cluster to settle
    wait: vault.upgrade-order
    until: result.settled || result.lost_names.size() > 0
    timeout: 5m
    onFailure: continue
  - { id: order, title: "Which node is next?", check: vault.upgrade-order }
  - { id: kube, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - id: unsettled
    title: No node may be stopped
    when: node == ""
    say:
      - Do not restart a node now.
      - { needs: order, say: "Not ready: ${steps.order.waits_for}. ${steps.order.states}" }
      - { say: "When every node is healthy, start this runbook again.", offer: [recover-cluster, self] }
    finish: stopped
  - { id: seal, title: "Read the seal of `${node}`", check: vault.seal-status, with: &node { node: "${node}" } }
  - use: kms-guard
    with:
      node: ${node}
      in_task: ${host_calls != ""}
      unfinished: Fix that, and start this runbook again. ${steps.order.states}
  - { id: before, title: "Identify the process of `${node}`", check: vault.restarted, with: *node }
  # The StatefulSet is read in every turn, because the chart's values may be applied again at any time.
  - id: template
    when: steps.kube.reads
    steps:
      - { id: current_pod, title: "Read the pod of `${node}`", check: kubernetes.pod, with: *node }
      - id: set
        title: Would a new pod get the same image?
        check: kubernetes.stateful-set
        expect: result.image == image && !rolls_by_itself
        otherwise:
          finish: stopped
          say:
            - when: result.image != image
              say: >-
                Do not delete a pod: `${node}` runs `${image}`, and would come back with `${result.image}`. For a
                restart, give the StatefulSet the image that the nodes run. For a new version, use the runbook upgrade.
              offer: [self, upgrade]
            - else: >-
                Do not delete a pod: Kubernetes is replacing ${result.outdated_names} by itself. Set the update strategy to
                `OnDelete`, and start this runbook again.
              offer: self
            - ${steps.order.states}
            - when: result.image != image && update_image != ""
              say: "```\n${update_image}\n```"
names:
  rolls_by_itself: result.rolling && result.outdated_names.size() > 0
  update_image: updateImageCommand(steps.?before.?version.orValue(""))
  node: steps.?order.?next.orValue("")
  image: steps.?current_pod.?image.orValue("")
