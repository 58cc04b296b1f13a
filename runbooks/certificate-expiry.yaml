# yaml-language-server: $schema=../docs/runbook.schema.json
id: certificate-expiry
aliases: [cert, tls, ssl, x509, cert expired, renew certificate]
title: A node's certificate ends
alerts: [VaultCertificateEndsSoon, VaultCertificateEndsInDays, VaultCertificateEndsInHours, VaultCertificateEnded]
meaning: >-
  The certificate that a node shows on its API port ends soon, or has ended. Often a new one is on its disk already:
  the server reads the file only when it starts, and on SIGHUP.
impact: >-
  From its end on, every client that checks the certificate fails at that node, and so does sealwatch. The node stays
  unsealed, and raft goes on, because the nodes make their own certificates for the cluster port.
verify: >-
  In a new connection each node shows a certificate that sealwatch trusts, that has the old names and does not end soon.
  No node is sealed. sealwatch needs no token for this.
byHand:
  - "Check the new certificate: `openssl x509 -in CERT_FILE -noout -dates -ext subjectAltName`"
  - Put it and its key in place of the old files.
  - Send SIGHUP to one server at a time, and check which certificate it serves.
  - "Do not restart: that seals a Shamir node."
escalate: >-
  If you cannot get a certificate before the end, wake the owner of the certificate authority. If this cluster is that
  authority and has ended certificates on every node, wake the owner of the cluster.
departs: >-
  The usual advice is to restart the server. That seals a node with a Shamir seal, and SIGHUP does the same work without
  an interruption.
rollback: Put the old certificate and key back, and send SIGHUP again.
owner: the maintainers of sealwatch
reviewed: 2026-12-26
drillEvery: 180d
inputs:
  cluster: { type: cluster, label: vault_cluster }
  days: { type: int, min: 0, max: 3650, default: 0, description: Also renew certificates that end within so many days }
names:
  due: steps.shown.nodes.filter(each, each.name in steps.shown.due_names)
  # In the loop: the node's certificate before the work, and what the watch sees.
  old: steps.shown.nodes.filter(each, each.name == node)[0]
  is_seen: result.nodes.exists(each, each.name == node)
  new: result.nodes.filter(each, each.name == node)[0]
  lost_names: old.names.filter(name, old.verdict != "other-name" && !(name in new.names))
  got_sealed: new.state == "sealed" && old.state != "sealed"
goal:
  - check: vault.certificates
    with: { days: "${inputs.days}" }
    expect: result.due_names.size() + result.unseen_names.size() == 0
    shows:
      yes: No certificate is due.
      no: no good certificate was seen on ${result.due_names + result.unseen_names}.
steps:
  - id: look
    title: What is wrong?
    check: cluster.problems
    shows:
      - when: result.count > 0
        say: ${result.says}
      - else: No problem is known.
  - id: shown
    title: Which certificate does each node show?
    check: vault.certificates
    with: { days: "${inputs.days}" }
    shows: &certificates
      - when: result.nodes.size() > 0
        say: |
          ${result.nodes.map(each, each.words).join("\n")}
      - when: result.unseen_names.size() > 0
        say: "Unknown, because no handshake was made: ${result.unseen_names}."
      - when: result.plain_names.size() > 0
        say: "Configured without TLS: ${result.plain_names}."
  - id: prepare
    title: Get the new certificates, and check them
    when: due.size() > 0
    manual:
      - >
        Is a new certificate in the listener's `tls_cert_file` already? The first command tells. If not, get one with
        *the same names, from the same authority*:
      - |
        ${due.map(each, "- " + each.name + ": " + each.names.join(", ") + "; signed by " + each.issuer).join("\n")}
      - when: due.exists(each, each.chain_ends_first)
        say: >
          *What ends first is the certificate of an authority in the chain.* A new one from the same chain does not
          help: renew the authority's first.
      - when: due.exists(each, each.verdict in ["other-name", "unknown-authority"])
        say: >
          Is a name or an authority new on purpose? Then set `tls.serverName` or `tls.caFile` in sealwatch's
          configuration instead.
      - >-
        The file holds the node's certificate first, then each intermediate authority. Check each new file with the
        commands: CA_FILE is what your clients trust. Confirm when they say `OK` and `the key fits`. Never paste a key
        here.
    commands:
      - openssl x509 -in CERT_FILE -noout -dates -issuer -ext subjectAltName
      - openssl verify -purpose sslserver -CAfile CA_FILE -untrusted CERT_FILE CERT_FILE
      - >-
        key=$(openssl pkey -in KEY_FILE -pubout) && test "$key" = "$(openssl x509 -in CERT_FILE -noout -pubkey)" && echo
        the key fits
  - id: each
    title: One node after the other
    forEach: steps.shown.due_names
    as: node
    steps:
      - id: safe
        title: Is SIGHUP safe on `${node}`?
        check: cluster.problems
        with: { node: "${node}" }
        expect: result.forbids.sighup == ""
        shows:
          yes:
            - when: old.state == "unknown" || result.is.audit_device_blocks == "unknown"
              say: >-
                sealwatch cannot tell whether an audit device blocks there. If requests to it hang, instead of failing
                at once, send no SIGHUP, and start the runbook audit-device-failure.
            - else: Nothing speaks against it.
          no: ${result.says}
        otherwise:
          finish: stopped
          say: |
            Send no SIGHUP now: ${result.forbids.sighup}
            ${result.helps}
            Then start this runbook again.
      - id: reload
        title: Let `${node}` read its new certificate
        manual:
          - "On `${node}`:"
          - >-
            1. Keep a copy of the old certificate and key. Put the new ones at *the same paths*, readable for the
            server's user. In Kubernetes, wait until the pod has the Secret's new files.
          - >
            2. Send SIGHUP to the server's process, with one of the first two commands. The third shows what the node
            serves.
          - "*Do not restart the server, and delete no pod:* with a Shamir seal the node comes back sealed."
        commands:
          - systemctl reload ${service}
          - kill -HUP SERVER_PID
          - openssl s_client -connect ${old.address} </dev/null 2>/dev/null | openssl x509 -noout -dates -issuer
        watch:
          check: vault.certificates
          with: { days: "${inputs.days}" }
          every: 2s
          until: is_seen && new.verdict == "good" && lost_names.size() == 0 && new.state != "unknown" && !got_sealed
          progress:
            - when: "!is_seen"
              say: "`${node}` shows no certificate. Does its process run?"
            - elseWhen: new.verdict != "good" && new.verdict == old.verdict && new.ends == old.ends
              say: >-
                `${node}` still shows the old certificate. A new file alone changes nothing: send SIGHUP. If you did,
                the server's log says why it kept the old one, such as a key that does not fit.
            - elseWhen: new.verdict == "ends-soon" || new.verdict == "ended"
              say: ${new.words} It needs a certificate, and a chain, that last longer.
            - elseWhen: new.verdict != "good"
              say: >-
                *Clients refuse the new certificate.* ${new.words} It is for ${new.names}, signed by ${new.issuer}. Put
                a right one there, or the old one if that has not ended, and send SIGHUP. Touch no other node.
            - elseWhen: lost_names.size() > 0
              say: >-
                *The new certificate lacks ${lost_names}.* Clients that use such a name fail now. Get one that has it,
                or skip this step if no client does.
            - elseWhen: got_sealed
              say: "`${node}` has the new certificate, but is sealed. Start the runbook sealed-node. Touch no other node."
            - elseWhen: new.state == "unknown"
              say: "`${node}` has the new certificate, but does not answer sealwatch. `sealwatch status` says why."
            - else: ${new.words}
  - id: after
    title: Is every certificate good now?
    check: vault.certificates
    with: { days: "${inputs.days}" }
    expect: >-
      result.due_names.size() + result.unseen_names.size() == 0 && result.nodes.all(each, each.state == "unsealed")
    shows: { both: *certificates }
    otherwise:
      finish: stopped
      say:
        - when: result.due_names.size() > 0
          say: "Still to renew: ${result.due_names}. Start this runbook again."
        - when: result.sealed_names.size() > 0
          say: "Sealed: ${result.sealed_names}. Start the runbook sealed-node."
        - when: result.unseen_names.size() > 0
          say: "Not seen: ${result.unseen_names}. Check the certificate there by hand, and start the runbook lost-peer."
        - when: result.nodes.exists(each, each.verdict == "good" && each.state == "unknown")
          say: Not every node with a good certificate answers sealwatch. `sealwatch status` says why.
  - id: done
    title: What comes next
    say:
      - when: due.size() > 0
        say: >-
          Each renewed node shows a certificate that sealwatch trusts, and is unsealed. Let whatever renews the files
          send SIGHUP afterwards, so that this does not come back.
      - else: No node shows a certificate that ends soon. To renew earlier, start this runbook with `days`.
      - If clients still complain, look at the load balancer's certificate. sealwatch sees only the nodes.
