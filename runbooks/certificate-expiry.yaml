# yaml-language-server: $schema=../docs/runbook.schema.json
id: certificate-expiry
aliases: [cert, tls, ssl, x509, cert expired, renew certificate]
title: A node's TLS certificate expires
alerts: [VaultCertificateEndsSoon, VaultCertificateEndsInDays, VaultCertificateEndsInHours, VaultCertificateEnded]
meaning: >-
  The certificate on a node's API port expires soon, or has expired. Often a new one is already on disk: the server
  reads the file only at startup and on SIGHUP.
impact: >-
  Once it has expired, every client that verifies TLS fails at that node, and so does sealwatch. The node stays
  unsealed, and raft continues: the cluster port has its own certificates.
verify: Each node is unsealed, and serves a trusted certificate that has the old names and does not expire soon.
byHand:
  - say: "Check the new certificate: `openssl x509 -in CERT_FILE -noout -dates -ext subjectAltName`"
  - say: Put it and its key in place of the old files.
  - say: Send SIGHUP to one server at a time, and check which certificate it serves.
    remedy: sighup
  - say: "Do not restart: that seals a Shamir node."
    only: shamir
escalate: >-
  If you cannot get a certificate in time, page the owner of the CA. If this cluster is that CA and every node's
  certificate has expired, page the owner of the cluster.
departs: The usual advice is a restart, which seals a Shamir node. SIGHUP loads the certificate without downtime.
rollback: Put the old certificate and key back, and send SIGHUP again.
owner: the maintainers of sealwatch
reviewed: 2026-12-30
drillEvery: 180d
explicit: true
foldChecks: true
inputs:
  cluster: { type: cluster, label: vault_cluster }
  days: { type: int, min: 0, max: 3650, default: 0, description: Also renew those that expire within so many days }
steps:
  - id: shown
    phase: Check
    title: Certificates in use
    summary: Read which certificate each node serves.
    check: vault.certificates
    with: &days { days: "${inputs.days}" }
    fold: false
    shows:
      - |
        ${result.nodes.map(each, each.words).join("\n")}
      - { when: result.unseen_names.size() > 0, say: "No TLS handshake, so unknown: ${result.unseen_names}." }
      - { when: result.plain_names.size() > 0, say: "Configured without TLS: ${result.plain_names}." }
  - id: prepare
    phase: Renew
    title: Renew the certificates, and check the new files
    summary: Renew the certificates that are due, with the same names and CA. Check the new files.
    when: due.size() > 0
    manual:
      - |
        The listener's `tls_cert_file` may be renewed already. Each node needs *the same names, from the same CA*:
        ${due.map(each, "- " + each.name + ": " + each.names.join(", ") + "; signed by " + each.issuer).join("\n")}
      - when: due.exists(each, each.chain_ends_first)
        say: "*A CA certificate in the chain expires earliest.* Renew that one: a new leaf alone does not help."
      - when: due.exists(each, each.verdict in ["other-name", "unknown-authority"])
        say: If the name or CA was changed on purpose, set `tls.serverName` or `tls.caFile` in sealwatch instead.
      - CA_FILE is what your clients trust. Expect `OK` and `the key fits`. Do not paste a private key here.
    commands:
      - openssl x509 -in CERT_FILE -noout -dates -issuer -ext subjectAltName
      - openssl verify -purpose sslserver -CAfile CA_FILE -untrusted CERT_FILE CERT_FILE
      - key=$(openssl pkey -in KEY_FILE -pubout) && test "$key" = "$(openssl x509 -in CERT_FILE -noout -pubkey)" && echo the key fits
    labels: { done: The files are valid }
    help: If verification fails, check that CERT_FILE holds the node's certificate first, then each intermediate CA.
  - id: each
    phase: Reload
    title: One node at a time
    summary: "For each of these nodes, one at a time:"
    forEach: steps.shown.due_names
    as: node
    steps:
      - id: safe
        title: Is SIGHUP safe on `${node}`?
        summary: "Check that no audit device is blocked: SIGHUP is not safe then."
        check: cluster.problems
        with: { node: "${node}" }
        expect: result.forbids.sighup == ""
        otherwise:
          finish: stopped
          say: "Do not send SIGHUP now: ${result.forbids.sighup} Start the runbook diagnose, then start this runbook again."
          offer: [diagnose, self]
      - id: reload
        title: Reload the certificate on `${node}`
        summary: Put the new files at the same paths, and send SIGHUP. Do not restart the server.
        manual:
          - >
            First copy the old certificate and key aside, and put the new ones at *the same paths*, readable by the
            server. Then send SIGHUP. Do not restart the server or its pod: that seals a Shamir node.
          - when: '!has(steps.safe) || old.state == "unknown" || steps.safe.is.audit_device_blocks == "unknown"'
            say: >-
              *Do not send SIGHUP if requests to `${node}` hang:* sealwatch cannot rule out a blocked audit device. In
              that case, start the runbook audit-device-failure.
            offer: audit-device-failure
        textFirst: true
        commands:
          - kill -HUP SERVER_PID
          - openssl s_client -connect ${old.address} </dev/null 2>/dev/null | openssl x509 -noout -dates -issuer
        help:
          - "- Under systemd, reloading the unit `${service}` also sends SIGHUP."
          - "- On Kubernetes, wait until the pod has the Secret's new files, and send SIGHUP then."
          - "- Still the old certificate after SIGHUP: the server's log says why, such as a key that does not match."
        watch:
          check: vault.certificates
          with: *days
          every: 2s
          until: is_renewed && new.state != "unknown" && !got_sealed
          progress:
            - when: "!is_seen"
              say: "`${node}` serves no certificate. Is its process running?"
            - elseWhen: new.verdict != "good" && new.verdict == old.verdict && new.ends == old.ends
              say: "`${node}` still serves the old certificate."
            - elseWhen: new.verdict in ["ends-soon", "ended"]
              say: ${new.words} It needs a certificate and chain that last longer.
            - elseWhen: new.verdict != "good"
              say: >-
                *Clients reject the new certificate.* ${new.words} It is for ${new.names}, signed by ${new.issuer}.
                Install a correct one, or the old one while that is valid, and send SIGHUP. Do not touch other nodes.
            - elseWhen: lost_names.size() > 0
              say: "*The new certificate lacks ${lost_names}.* Clients that use such a name fail. Reissue it, or skip if none does."
            - elseWhen: got_sealed
              say: "`${node}` has the new certificate, but is sealed. Start the runbook sealed-node. Do not touch other nodes."
            - elseWhen: new.state == "unknown"
              say: "`${node}` has the new certificate, but does not answer sealwatch. `sealwatch status` says why."
            - else: ${new.words}
  - id: after
    phase: Verify
    title: Is every certificate valid now?
    summary: Verify that every node serves a valid certificate.
    check: vault.certificates
    with: *days
    expect: &all_good size(result.due_names + result.unseen_names) == 0 && result.nodes.all(each, each.state == "unsealed")
    otherwise:
      finish: stopped
      say:
        - when: result.due_names.size() > 0
          say: "Still to renew: ${result.due_names}. Start this runbook again."
          offer: self
        - { when: result.sealed_names.size() > 0, say: "Sealed: ${result.sealed_names}." }
        - when: result.unseen_names.size() > 0
          say: "Not seen: ${result.unseen_names}. Check the certificate there by hand."
        - when: result.sealed_names.size() > 0 || result.unseen_names.size() > 0
          say: Start the runbook recover-cluster.
          offer: recover-cluster
        - when: result.nodes.exists(each, each.verdict == "good" && each.state == "unknown")
          say: A node with a valid certificate does not answer sealwatch. `sealwatch status` says why.
  - id: done
    title: What comes next
    say:
      - when: due.size() > 0
        say: Make the job that renews the files send SIGHUP afterwards.
      - else: To renew earlier, start this runbook with `days`.
        offer: self
      - If clients still report TLS errors, check the load balancer's certificate. sealwatch sees only the nodes.
goal:
  - check: vault.certificates
    with: *days
    expect: *all_good
    shows: { yes: No certificate is due., no: not every node is unsealed with a valid certificate. }
names:
  due: steps.shown.nodes.filter(each, each.name in steps.shown.due_names)
  # In the loop: the node's certificate before the work, and what the watch sees.
  old: steps.shown.nodes.filter(each, each.name == node)[0]
  is_seen: result.nodes.exists(each, each.name == node)
  new: result.nodes.filter(each, each.name == node)[0]
  lost_names: old.names.filter(name, old.verdict != "other-name" && !(name in new.names))
  got_sealed: new.state == "sealed" && old.state != "sealed"
  is_renewed: is_seen && new.verdict == "good" && lost_names.size() == 0
