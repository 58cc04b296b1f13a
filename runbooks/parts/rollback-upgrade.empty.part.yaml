# Stops every node, and moves its data aside.
steps:
  # Before the nodes are stopped, because applying the values also puts the number of replicas back.
  - id: image_for_all
    title: Set the StatefulSet's image to ${inputs.version}
    when: lacks_old_image && !has(steps.image)
    manual:
      - "*Set `OnDelete` in the same change*: `RollingUpdate` starts the old version on the newer data at once."
      - { when: is_owned, say: Leave the owner as it is for now. Do not delete a pod yet. }
      - else: With Argo CD or Flux, change the values at their source. Do not delete a pod yet.
      - when: steps.set.version == ""
        say: The tag of `${steps.set.image}` names no version. Skip this step if that is the old image.
    commands:
      - { when: is_owned, run: "${imageCommand(inputs.version)}" }
      - else: >-
          helm upgrade RELEASE CHART -n ${space} --version CHART_VERSION --reuse-values --set
          server.updateStrategyType=OnDelete --set server.image.tag=OLD_TAG
    watch:
      check: kubernetes.stateful-set
      until: >-
        !result.rolling && (result.version == inputs.version || (result.version == "" && result.image !=
        steps.set.image))
      every: 2s
  - id: healing
    title: What would start the nodes again?
    when: acts
    check: kubernetes.self-healing
    shows:
      - when: result.unconfigured.exists(name, !is_owned || name != "an operator")
        warning: "*Suspend ${result.unconfigured} yourself*, or the nodes may start while you move their data."
      - warning: "*Keep writers and automation away*: what they write from now on is lost."
  - id: stop_healing
    title: Stop self-healing
    when: has(steps.healing) && steps.healing.active.size() > 0
    do: kubernetes.stop-self-healing
  - { id: scale_down, title: Stop every node, when: acts, do: kubernetes.scale-to-zero }
  - id: stop_all
    title: Stop every node
    unless: scale_down
    remedy: { kind: stop, outage: true, despite: [hanging-takeover, audit-device-blocks] }
    manual:
      - "First suspend writers and automation: what they write from now on is lost. The outage begins here."
      - only: kubernetes
        warning: "*Do not leave out the patch*: with `whenScaled: Delete`, scaling down deletes the data."
      - elseWhen: verify != ""
        say: >-
          Before you stop any node, put the old binary on each as `./${program}`: `${verify}` must print its version. Then
          run this on every node.
      - else: Check that your install command can get ${inputs.version}. Then run this on every node.
      - when: has(steps.set) && steps.set.replicas_with_data == 0
        say: "*sealwatch found no data claim.* Copy the data out of the pods first, or it is lost with them."
    textFirst: true
    commands:
      - { only: kubernetes, run: "${scaleCommand(0)}" }
      - { elseWhen: guards_stop, run: '${verifyCommand("", inputs.version)} && ${stopCommand("")}' }
      - else: ${stopCommand("")}
    watch: { check: vault.cluster-nodes, until: result.unreachable == result.expected, every: 2s }
  - id: aside
    title: Move the raft data aside on every node
    when: all_stopped
    remedy:
      kind: wipe
      outage: true
      typed: true
      irreversible: You empty the raft directory of every node. ${inputs.cluster} loses all writes since the snapshot.
    rollback: >-
      With every node stopped, put back the data that you moved aside, and the version that each node ran. Then start and
      unseal them. That loses all writes since the restore.
    manual:
      - warning: "*Do not delete it*: it is the only copy of the writes since the snapshot. Leave all nodes stopped."
      - { only: kubernetes, warning: Do not delete a claim. }
      - only: kubernetes
        say: |
          1. Mount each data claim in a pod of your own, move its contents into a new folder there, and end your pod.
          2. Check that the StatefulSet has the image of ${inputs.version}.
      - else: |
          1. Run these on every node. The data moves into a folder `old-…`, so the node starts empty on this disk.
          2. Make sure that nothing can revert a node to a VM snapshot: its old data could overwrite the cluster.
      - 3. Put the external plugins of the snapshot's time into `plugin_directory`, or no node may become active.
    commands:
      - { only: kubernetes, run: "kubectl get statefulset,pvc -n ${space} -o wide" }
      - else: (cd RAFT_PATH && ls vault.db raft && flock -n vault.db mv vault.db raft "$(mktemp -d old-XXXXXX)")
      - { only: hosts, run: '${installCommand("", inputs.version)}' }
    labels: { done: Moved on every node }
  - id: emptied
    title: Are all volumes empty?
    when: acts && all_stopped
    ask: Is the data of *every* node moved aside, and have your own pods ended? sealwatch cannot see into a volume.
    answer: { type: bool }
    labels: { "yes": All are empty, "no": Not all }
