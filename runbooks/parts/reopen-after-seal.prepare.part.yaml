# Finds out what the attacker did, and keeps clients out.
steps:
  - id: situation
    phase: Prepare
    title: Check the nodes
    summary: Find out how the attacker got in, and what they read and changed.
    byHand: [sealwatch audit-log search --file AUDIT_LOG --paths]
    check: vault.cluster-nodes
  - id: findings
    title: Find out what the attacker did
    manual:
      - when: nodes.unsealed > 0
        say: "*Already unsealed: ${nodes.unsealed_nodes}.* Be quick, or start the runbook emergency-seal."
        offer: emergency-seal
      - else: "Do not unseal until you know:"
      - |
        - How did they get in, and is that closed?
        - Which tokens, logins and roles did they use, since when?
        - What did they read?
        - Did they write policies, roles, auth methods, identities or audit devices?
        - Could they reach key shares or storage?
    secrets: true
    commands:
      - sealwatch audit-log search --file AUDIT_LOG --paths
    help: Note the attacker's accessors. The run lists and revokes their tokens once a node is active.
  - id: storage
    title: Could the attacker read the storage?
    ask: That includes a disk, a volume snapshot, a backup file or a node's host.
    answer: { type: enum, options: ["yes", "no"] }
    labels: { "yes": "Yes, rotate the encryption key", "no": "No, keep the key" }
  - id: kubernetes
    title: Check for Kubernetes
    summary: >-
      Keep clients out, with a firewall or by patching the Services. Stolen tokens work again from the first unseal.
    check: kubernetes.access
  - id: set
    title: Read the StatefulSet
    # With no node reachable, nothing works without the API server, so this step must fail when that is down.
    when: k8s.reads || (k8s.configured && nodes.reachable == 0)
    check: kubernetes.stateful-set
  - id: cut_off
    title: Keep clients out
    manual:
      - Do this before you unseal, because stolen tokens work again then. *sealwatch cannot verify that clients are out.*
      - only: kubernetes
        say: >-
          Patch each Service that clients use, but not the headless one or one that sealwatch uses. Command 3 must show
          `incident=closed` for each. *Pod addresses, the headless Service and open connections keep working*, so stop
          the attacker's pods too.
      - else: |
          1. On every node, block the API port, until its next reboot or firewall reload.
          2. There too, let in the nodes, sealwatch, and the hosts of admins and key holders.
          3. Test from a client's host: every line must say `blocked`.
      - when: '!k8s.configured && nodes.balancer != ""'
        say: sealwatch needs the load balancer `${nodes.balancer}`, so restrict that in the same way.
      - Leave automatic restarts off.
      - when: k8s.owner != ""
        say: "Keep ${k8s.operator} stopped, or it undoes the patch. Skip Services of single pods: raft may use them."
      - { when: at_zero && k8s.unsealer == "", say: Enable the KMS key if it was disabled. }
    textFirst: true
    secrets: true
    commands:
      - { only: kubernetes, run: "kubectl get services,networkpolicies -n ${k8s.namespace}" }
      # No other table can accept what this one drops. Its priority is before the NAT of a container's published port.
      - else: >-
          sudo nft 'add table inet sealwatch; add chain inet sealwatch api { type filter hook prerouting priority -150; };
          flush chain inet sealwatch api; add rule inet sealwatch api iif != lo fib daddr type local
          tcp dport {' ${api_ports} '} drop'
      - when: k8s.maintenance_annotation != ""
        run: >-
          kubectl annotate --overwrite service -n ${k8s.namespace} NAME ${k8s.maintenance_annotation}=true &&
          kubectl patch service -n ${k8s.namespace} NAME --type merge --patch '{"spec":{"selector":{"incident":"closed"}}}'
      - elseWhen: k8s.configured
        run: >-
          kubectl patch service -n ${k8s.namespace} NAME --type merge
          --patch '{"spec":{"selector":{"incident":"closed"}}}'
      - else: >-
          echo ${api_hosts} SEALWATCH_HOST ADMIN_HOSTS | xargs getent ahosts
          | awk '/STREAM/ { print "insert rule inet sealwatch api", (/^[^ ]*:/ ? "ip6" : "ip"), "saddr", $1, "accept" }'
          | sudo nft -f -
      - { only: kubernetes, run: "kubectl get services -n ${k8s.namespace} -o wide" }
      - else: >-
          for url in $(echo ${api_urls}); do curl -gks -m 3 -o /dev/null "$url/v1/sys/health";
          [ $? = 28 ] && echo "blocked $url" || echo "OPEN $url"; done
    help:
      - only: kubernetes
        say: Argo CD, Flux or an operator may undo the patch. A NetworkPolicy blocks only what no other policy allows.
      - else: >-
          The ports are those that sealwatch uses: add those of other listeners and of proxies on the nodes. Without
          nftables, use your cloud's firewall. The nodes must still reach each other.
      - only: kubernetes
        say: >-
          To let clients in again:
          `kubectl patch service -n ${k8s.namespace} NAME --type merge --patch '{"spec":{"selector":{"incident":null}}}'`
      - { else: "To let clients in again, on every node: `sudo nft delete table inet sealwatch`" }
    labels: { done: Clients are out }
  - id: own_access
    title: Check that sealwatch is not locked out
    needs: cut_off
    only: hosts
    check: vault.open-nodes
    expect: result.silent_nodes.all(name, !(name in nodes.sealed_nodes + nodes.unsealed_nodes))
    otherwise:
      say: sealwatch no longer reaches ${result.silent_nodes}. Run command 2 there again, with sealwatch's address.
names:
  api: nodes.api
  is_hidden: nodes.blind_spot != ""
  api_ports: '(api.ports + (is_hidden || api.ports.size() == 0 ? ["NODE_PORT"] : [])).join(", ")'
  api_hosts: '(api.hosts + (is_hidden ? ["NODE_HOSTS"] : [])).join(" ")'
  api_urls: >-
    (api.endpoints.map(each, each.url) + (is_hidden ? ["NODE_URLS"] : [])).join(" ")
