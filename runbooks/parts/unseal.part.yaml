# The key holders unseal one node. Nobody is asked unless it is sealed, and has a Shamir seal.
explicit: true
inputs:
  node: { type: node, description: The node to unseal. }
steps:
  - id: now
    title: Is `${inputs.node}` sealed?
    check: vault.seal-status
    with: { node: "${inputs.node}" }
    onFailure: continue
  - id: shamir
    when: has(steps.now) && steps.now.sealed && !steps.now.auto_unseal
    steps:
      # The command needs the name of the server's container.
      - { id: platform, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
      - id: key_shares
        title: Unseal `${inputs.node}`
        remedy: { kind: unseal, node: "${inputs.node}" }
        manual:
          - when: steps.now.threshold == 1
            say: One key holder runs this, and enters the key share at the prompt.
          - else: ${steps.now.threshold} of the ${steps.now.shares} key holders each run this, and enter their share at the prompt.
        commands: ["${unsealCommand(inputs.node)}"]
        help:
          - when: key_holders == ""
            say: "- Who holds the shares? Ask the cluster's owner, and add them to `keyHolders` afterwards."
          - "- Do not put a share on the command line, or send it through a load balancer."
          - "- Progress falls back, or the attempt changes: the unseal was reset or the node restarted. Enter all shares again."
          - >-
            - Progress falls back after the *last* share: the shares are wrong for this node. After a snapshot restore it
            takes the shares of the snapshot's cluster, but only once this sealed node has been restarted.
        watch:
          check: vault.seal-status
          with: { node: "${inputs.node}" }
          until: "!result.sealed"
          progress:
            - when: "!result.sealed"
              say: Unsealed.
            - elseWhen: result.attempt != ""
              say: Unseal progress ${result.progress}/${result.threshold}, attempt ${result.attempt}
            - else: Unseal progress ${result.progress}/${result.threshold}
