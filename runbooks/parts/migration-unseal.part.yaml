# The key holders unseal one node during a seal migration, with `-migrate` if the node waits for that.
explicit: true
inputs:
  node: { type: node, description: A sealed node with the new configuration. }
  to: { type: enum, options: [auto-unseal, shamir] }
  irreversible: { type: string, default: "", description: "What the last share makes final, if anything." }
steps:
  - id: seal_of
    title: "Read the seal of `${inputs.node}`"
    check: vault.seal-status
    with: { node: "${inputs.node}" }
  # The command needs the name of the server's container.
  - { id: platform, title: "Is the cluster on Kubernetes?", check: kubernetes.access }
  - id: unseal
    title: Unseal `${inputs.node}`
    remedy: { kind: unseal, node: "${inputs.node}", irreversible: "${inputs.irreversible}" }
    manual:
      - ${count(steps.seal_of.threshold, "key holder runs", "key holders each run")} this.
      - { when: inputs.to == "shamir", say: Enter the *recovery key* at the prompt. }
      - else: Enter the key share at the prompt.
    commands:
      - { when: steps.seal_of.migration, run: "${migrateCommand(inputs.node)}" }
      - else: ${unsealCommand(inputs.node)}
    help:
      - "- Do not put a share on the command line. Use this node's own address."
      - when: steps.seal_of.migration
        say: "- This node has not seen the migration yet. Without `-migrate` it refuses the share, and nothing is lost."
      - only: openbao
        say: "- `barrier seal type … does not match` after the last share is harmless: OpenBao has accepted the share."
    watch:
      check: vault.seal-migration
      with: { to: "${inputs.to}", node: "${inputs.node}" }
      every: 1s
      until: result.stage in ["prepared", "new"]
      progress:
        - when: 'result.stage in ["waiting", "sealed-new"]'
          say: "Unseal progress ${result.progress}/${result.threshold}"
        - else: ${result.says}
