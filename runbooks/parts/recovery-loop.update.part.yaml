# Gives a running node the version or the seal that the cluster's data requires.
steps:
  - id: update
    title: ${next.title}
    when: kind == "update"
    remedy:
      {
        kind: restart,
        node: "${next.node}",
        outage: next.leader == "" || next.quorum == next.replicas,
        despite: [older-image],
      }
    manual:
      - ${next.reason}
      - { when: next.seal_change != "", say: "${next.seal_change}" }
      - when: in_pods && has_version
        say: Delete the pod once the StatefulSet has the image of ${next.version}. Keep that image in the chart's values too.
      - { only: hosts, say: "Run this on `${next.node}`." }
      - { when: needs_binary, say: "It needs the binary of ${next.version} as `./${program}`." }
      - when: next.node_state == "unsealed" && next.quorum == next.replicas
        say: "*${inputs.cluster} is down until the node is back.*"
      - { when: next.node_state != "unsealed", warning: "Do not unseal `${next.node}` before that." }
      - else: Do not restart other nodes.
        warning: true
    textFirst: true
    commands:
      - { when: image_first, run: "${updateImageCommand(next.least_version)}" }
      - { only: kubernetes, run: "${deletePodCommand(next.node)}" }
      - { elseWhen: install_first, run: "${restartVersionCommand(next.node, next.version)}" }
      - else: ${restartCommand(next.node)}
    labels: { skip: Not now }
    ifSkipped: Nothing changes, and the cluster stays degraded.
    help:
      - "- If it does not start, read `${logCommand(next.node)}`."
      - { when: has_version, say: "- ${next.advice}" }
    watch:
      { check: cluster.next-step, with: { session: "${next.session}" }, until: result.progress == "done", every: 2s }
