image: { repository: sealwatch.test/sealwatch, tag: "1" }
config:
  clusters:
    - name: prod
      discovery: { type: kubernetes, namespace: vault, scheme: http }
      expectedNodes: 3
      kubernetes: { namespace: vault, statefulSet: vault }
      auth: { method: kubernetes, role: sealwatch }
      operator: { auth: { method: kubernetes, role: sealwatch-operator } }
      backups:
        - name: nightly
          directory: /var/lib/sealwatch
          take: { every: 1h, auth: { method: kubernetes, role: sealwatch-snapshots } }
      restoreDrill:
        token: { file: /etc/sealwatch/secrets/drill/token }
        pod: { namespace: vault-drills }
  access:
    # All terminals in the pod are one person, who can pass a gate only by break-glass.
    people: [{ name: alice, role: admin, cli: node }]
    breakGlass: { enabled: true, role: admin }
secrets: [{ secretName: drill, optional: true }]
