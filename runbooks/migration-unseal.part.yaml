# The key holders unseal one node during a seal migration, with `-migrate` if the node waits for that.
explicit: true
inputs:
  node: { type: node, description: A sealed node with the new configuration. }
  to: { type: enum, options: [auto-unseal, shamir] }
  irreversible: { type: string, default: "", description: "What the last share makes final, if anything." }
names:
  pod: steps.?pod.?name.orValue(inputs.node)
steps:
  - {
      id: seal_of,
      title: "Read the seal of `${inputs.node}`",
      check: vault.seal-status,
      with: &node { node: "${inputs.node}" },
    }
  - { id: platform, title: Is the cluster on Kubernetes?, check: kubernetes.access }
  - { id: pod, title: Find its pod, when: steps.platform.reads, check: kubernetes.pod, with: *node }
  - id: unseal
    title: Unseal `${inputs.node}`
    remedy: { kind: unseal, node: "${inputs.node}", irreversible: "${inputs.irreversible}" }
    manual:
      - ${count(steps.seal_of.threshold, "key holder runs", "key holders each run")} this.
      - { when: inputs.to == "shamir", say: Enter the *recovery key* at the prompt. }
      - else: Enter the key share at the prompt.
    commands:
      - when: steps.platform.configured && steps.seal_of.migration
        run: kubectl exec -it -n ${steps.platform.namespace} ${pod} -- ${program} operator unseal -migrate
      - elseWhen: steps.platform.configured
        run: kubectl exec -it -n ${steps.platform.namespace} ${pod} -- ${program} operator unseal
      - {
          elseWhen: steps.seal_of.migration,
          run: "${program} operator unseal -migrate -address=${steps.seal_of.address}",
        }
      - else: ${program} operator unseal -address=${steps.seal_of.address}
    help:
      - "- Do not put a share on the command line. Use this node's own address."
      - when: steps.seal_of.migration
        say: "- This node has not seen the migration yet. Without `-migrate` it refuses the share, and nothing is lost."
      - when: product == "openbao"
        say: "- `barrier seal type … does not match` after the last share is harmless: OpenBao has accepted the share."
    watch:
      check: vault.seal-migration
      with: { to: "${inputs.to}", node: "${inputs.node}" }
      every: 1s
      until: result.stage in ["prepared", "new"]
      progress:
        - {
            when: 'result.stage in ["waiting", "sealed-new"]',
            say: "Unseal progress ${result.progress}/${result.threshold}",
          }
        - else: ${result.says}
