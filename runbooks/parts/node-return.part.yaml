# A node that was upgraded or restarted is unsealed, catches up, and stays healthy.
explicit: true
inputs:
  node: { type: node, description: The node whose turn it is. }
  version:
    { type: string, pattern: "[0-9A-Za-z.+-]*", default: "", description: The version to install; empty for a restart. }
  pod: { type: string, pattern: ".*", default: POD, description: Its pod on Kubernetes. }
  shamir: { type: bool, default: false, description: It needs key shares after a restart. }
  threshold: { type: int, description: How many key shares unseal it. }
  address: { type: string, pattern: ".*", description: Its API address. }
  voters: { type: int, description: How many voters the cluster had before. }
  stable: { type: duration, description: How long it must stay healthy. }
  resumes: { type: bool, default: false, description: "The runbook recovers from a fault, so none ends the run." }
steps:
  - { id: return_platform, title: "Is the cluster on Kubernetes?", when: inputs.shamir, check: kubernetes.access }
  - id: unsealing
    stop:
      check: vault.health
      with: { node: "${inputs.node}" }
      when: inputs.resumes && !result.reachable
      say: "`${inputs.node}` no longer answers."
      ends: block
    steps:
      - id: unseal
        title: Unseal `${inputs.node}`
        when: inputs.shamir
        remedy: { kind: unseal, node: "${inputs.node}" }
        manual: Have ${count(inputs.threshold, "key holder")} run this, and enter their share at the prompt.
        commands:
          - only: kubernetes
            run: "kubectl exec -it ${inputs.pod} -n ${k8s.namespace} -- ${program} operator unseal"
          - else: ${program} operator unseal -address=${inputs.address}
        help: Do not put a share on the command line, or send it through a load balancer.
        watch: { check: vault.seal-status, with: { node: "${inputs.node}" }, every: 2s, until: "!result.sealed" }
      - id: auto_unseal
        title: Wait for `${inputs.node}` to unseal itself
        when: inputs.resumes && !inputs.shamir
        wait: vault.seal-status
        with: { node: "${inputs.node}" }
        until: "!result.sealed"
        every: 1s
        timeout: 45s
        onFailure: continue
  - id: rejoin
    stop:
      check: vault.upgrade-order
      with: &turn { target: "${inputs.version}", node: "${inputs.node}" }
      when: result.lost_names.size() > 0 && !inputs.resumes
      say:
        - "The cluster lost ${result.lost_names} during the ${work} of `${inputs.node}`: ${result.health}, ${result.quorum} needed."
        - ${result.states} Do not stop another node, or delete any data.
        - { when: inputs.version != "", say: "Do not start the old version if ${inputs.version} has been active." }
        - { say: "Recover the cluster, then start this runbook again.", offer: [recover-cluster, self] }
    steps:
      - id: catching_up
        stop:
          check: vault.health
          with: { node: "${inputs.node}" }
          when: inputs.resumes && (!result.reachable || result.sealed)
          say: "`${inputs.node}` is unavailable again."
          ends: fault
        steps:
          - id: back
            title: Wait for `${inputs.node}` to catch up
            wait: vault.upgrade-order
            with: *turn
            until: result.settled && inputs.node in result.done_names && result.voters >= inputs.voters
            every: 2s
            timeout: 5m
            help: "If it does not unseal or join, read `${logCommand(inputs.node)}`. Usually a setting is at fault."
          - id: calm
            title: Watch `${inputs.node}` for ${formatDuration(inputs.stable)}
            needs: back
            wait: vault.upgrade-order
            with: *turn
            until: >-
              result.settled && result.stable_seconds >= inputs.stable
              && result.at_seconds - steps.back.at_seconds >= inputs.stable
            every: 2s
            timeout: 5m
names:
  k8s: steps.return_platform
  work: 'inputs.version == "" ? "restart" : "upgrade"'
