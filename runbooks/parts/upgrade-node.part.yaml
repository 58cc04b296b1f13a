# One node comes back with the new version, and stays healthy.
explicit: true
inputs:
  node: { type: node, description: The node whose turn it is. }
  version: { type: string, pattern: "[0-9A-Za-z.+-]+", description: The version to install. }
  leader: { type: bool, default: false, description: "It was the active node, and has been stopped." }
  pod: { type: string, pattern: ".*", default: POD, description: Its pod on Kubernetes. }
  later:
    {
      type: string,
      pattern: ".*",
      default: "",
      description: "The standbys whose turns follow, with commas between them.",
    }
  evicted: { type: bool, default: false, description: sealwatch has evicted that pod. }
  shamir: { type: bool, default: false, description: It needs key shares after a restart. }
  threshold: { type: int, description: How many key shares unseal it. }
  address: { type: string, pattern: ".*", description: Its API address. }
  voters: { type: int, description: How many voters the cluster had before. }
  stable: { type: duration, description: How long it must stay healthy. }
  resumes: { type: bool, default: false, description: "The runbook recovers from a fault, so none ends the run." }
steps:
  - { id: node_platform, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - id: replace
    stop:
      check: vault.upgrade-order
      with: &turn { target: "${inputs.version}", node: "${inputs.node}" }
      when: lost > 0 && is_touched && !inputs.resumes
      say:
        - "The cluster lost ${result.lost_names} during the upgrade of `${inputs.node}`: ${result.health}, ${result.quorum} needed."
        - when: result.margin < 0
          say: 'It is down until ${count(-result.margin, "more voter is", "more voters are")} back.'
        - { elseWhen: result.margin == 0, say: One more failure takes it down. }
        - Do not stop another node, or delete any data. Do not start the old version if ${inputs.version} has been active.
        - { say: "Recover the cluster, then start this runbook again.", offer: [recover-cluster, self] }
    steps:
      - id: swap
        title: Upgrade `${inputs.node}` to ${inputs.version}
        when: "!inputs.leader && !inputs.evicted"
        remedy: { kind: restart, node: "${inputs.node}" }
        manual:
          - only: kubernetes
            say: Delete the pod of `${inputs.node}` once. This bypasses the disruption budget.
          - else: Run these on the standby `${inputs.node}`.
          - when: inputs.shamir
            say: Have ${count(inputs.threshold, "key holder")} ready.
          - {
              when: 'host_calls != "" && !inputs.shamir',
              warning: "First test the KMS: without it, a node stays sealed or exits at startup.",
            }
          - warning: Do not touch other nodes.
        commands:
          - only: kubernetes
            run: kubectl delete pod ${inputs.pod} -n ${k8s.namespace}
          - elseWhen: guards_stop
            run: >-
              ${verifyCommand(inputs.node, inputs.version)} && ${stopCommand(inputs.node)} &&
              ${installCommand(inputs.node, inputs.version)}
          - else: ${stopCommand(inputs.node)}
          - { when: "!k8s.configured && !guards_stop", run: "${installCommand(inputs.node, inputs.version)}" }
          - &start { only: hosts, run: "${startCommand(inputs.node)}" }
        upcoming: ["${restartVersionCommand(later, inputs.version)}"]
        labels: &no_start { skip: It does not start }
        ifSkipped: &no_other No other node is stopped until this one is back.
        help: &does_not_start
          - "- No answer a minute after its start: read `${logCommand(inputs.node)}`. Usually the new version refuses a setting."
          - only: hosts
            say: |
              - It was not stopped: check that its new binary is there, and is ${inputs.version}.
              - With mlock, the new binary needs the capability `cap_ipc_lock` again.
              - If the node is a pod, its deletion replaces these commands once the StatefulSet has the new image.
        watch: &is_upgraded
          check: vault.upgrade-order
          with: *turn
          every: 2s
          until: upgraded
          progress:
            - { when: upgraded, say: "It runs ${inputs.version}." }
            - elseWhen: inputs.node in result.remaining_names && inputs.node in result.sealed_names
              say: >-
                It came back with ${result.remaining_versions}, so ${inputs.version} is not installed there. Do not unseal
                it. Fix the installation, and restart it.
            - { elseWhen: result.settled, say: "Not upgraded yet: it runs ${result.remaining_versions}." }
            - else: ${result.waits_for}
      - id: new_leads
        title: Wait for the new leader
        when: inputs.leader
        wait: vault.upgrade-order
        with: *turn
        until: result.leader_done || (inputs.resumes && !(result.leader in ["", inputs.node]))
        timeout: 5m
      - id: swap_leader
        title: Upgrade `${inputs.node}` to ${inputs.version}
        when: inputs.leader && !inputs.evicted
        remedy: { kind: restart, node: "${inputs.node}" }
        manual:
          - unless: new_leads
            say: "First check that an upgraded node is active: sealwatch has not seen one."
          - only: kubernetes
            say: The StatefulSet recreates the pod with the new image.
          - warning: "Do not start `${inputs.node}` with the old version: it could become active again."
        textFirst: "!has(steps.new_leads)"
        commands:
          - only: kubernetes
            run: kubectl get pod ${inputs.pod} -n ${k8s.namespace}
          - { only: hosts, run: "${installCommand(inputs.node, inputs.version)}" }
          - *start
        labels: *no_start
        ifSkipped: *no_other
        help: *does_not_start
        watch: *is_upgraded
      - id: started
        title: Wait for the new pod of `${inputs.node}`
        when: inputs.evicted
        wait: vault.upgrade-order
        with: *turn
        until: upgraded
        every: 2s
        timeout: 3m
        onFailure: continue
  - id: new_pod
    title: State of its pod
    when: inputs.evicted && !has(steps.started)
    check: kubernetes.pod
    with: { node: "${inputs.node}" }
    fold: false
    onFailure: continue
  - id: log
    title: End of its log
    needs: new_pod
    check: kubernetes.logs
    with: { node: "${inputs.node}", audit: false, lines: 5 }
    fold: false
    onFailure: continue
  - use: node-return
    with:
      node: ${inputs.node}
      version: ${inputs.version}
      pod: ${inputs.pod}
      shamir: ${inputs.shamir}
      threshold: ${inputs.threshold}
      address: ${inputs.address}
      voters: ${inputs.voters}
      stable: ${inputs.stable}
      resumes: ${inputs.resumes}
names:
  later: inputs.later.split(",").filter(name, name != "")
  # `&&` cannot guard several stop commands, nor one that runs on another host.
  guards_stop: 'verifyCommand("", inputs.version) != "" && ![";", "|", "\n", "NODE"].exists(s, stopCommand("").contains(s))'
  k8s: steps.node_platform
  upgraded: inputs.node in result.done_names
  lost: result.lost_names.size()
  # While a standby is untouched, the guard of its task decides.
  is_touched: inputs.leader || inputs.evicted || upgraded || result.healthy_voters + lost < result.voters
