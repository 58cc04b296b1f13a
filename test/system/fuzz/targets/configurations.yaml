# Valid configurations, one for each group of sections. Each is short, because reading YAML takes most of the fuzzer's time.
clusters:
  - name: prod
    nodes: [{ name: vault-0, address: "https://vault-0.example:8200" }]
    token: { file: token }
    backups:
      - { name: nfs, directory: /backups, interval: 6h, verify: { budget: 50GB } }
      - { name: job, cronJob: { namespace: vault, name: snapshot }, interval: 24h }
---
clusters:
  - name: prod
    nodes: [{ name: a, address: "https://a:8200" }]
    backups:
      - name: s3
        s3: { bucket: backups, prefix: prod/, encryption: sse-kms, kmsKeyId: alias/backups }
        take: { every: 6h, keep: { last: 28, days: 90 }, auth: { method: kubernetes, role: snapshots } }
      - { name: gcs, gcs: { bucket: backups } }
      - { name: azure, azure: { account: acme, container: vault } }
---
clusters:
  - name: prod
    nodes: [{ name: a, address: "https://a:8200" }]
    kmsKeys:
      - { name: aws, aws: { keyId: alias/unseal, region: eu-central-1 } }
      - { name: gcp, gcp: { keyName: projects/a/locations/b/keyRings/c/cryptoKeys/d } }
      - { name: azure, azure: { vaultUrl: "https://acme.vault.azure.net", keyName: unseal } }
      - { name: transit, transit: { address: "https://kms:8200", keyName: unseal, token: { env: A } } }
---
clusters:
  - name: prod
    discovery: { type: kubernetes, namespace: vault, serverName: "{pod}.vault-internal" }
    expectedNodes: 3
    operator: { auth: { method: kubernetes, role: operator } }
    kubernetes:
      { namespace: vault, statefulSet: vault, selfHealing: [{ kind: argocd, namespace: argocd, name: vault }] }
---
clusters:
  - name: prod
    nodes: [{ name: a, address: "https://a:8200" }]
    backups: [{ name: nfs, directory: /backups }]
    restoreDrill:
      sealFile: seal.hcl
      allow: ["kms.example:8200"]
      canary: { mount: secret, path: drill/canary }
      auth: { method: approle, roleId: drill, secretId: { file: id } }
---
clusters: [{ name: prod, nodes: [{ name: a, address: "https://a:8200" }] }]
calls:
  - name: new-id
    description: Makes a secret id.
    danger: disruptive
    inputs: { role: { type: string, pattern: "[a-z]+" } }
    request: { method: POST, path: "auth/approle/role/{role}/secret-id" }
    deliver: { url: "https://deploy.example/hook", body: { id: "{answer.data.secret_id}" } }
    outputs: { accessor: { json: data.secret_id_accessor } }
---
clusters: [{ name: prod, nodes: [{ name: a, address: "https://a:8200" }] }]
calls:
  - name: drain
    description: Drains a node.
    danger: reversible
    http: { method: PUT, url: "https://lb.example/{node}", headers: { Authorization: { env: A } }, expect: [200] }
    proof: { program: { argv: [/bin/drained, "{node}"], notDone: [1] } }
exec: [{ name: restart, description: Restarts a node, argv: [/bin/restart, "{node}"], clusters: [prod], timeout: 2m }]
---
clusters: [{ name: prod, nodes: [{ name: a, address: "https://a:8200" }] }]
externalUrl: https://sealwatch.example
signIn: { sessionKey: { env: A }, oidc: { clientSecret: { env: A }, scopes: [email] } }
access:
  oidc: { issuer: "https://issuer.example", audience: sealwatch, subjectClaim: email }
  people: [{ name: bob, oidc: bob@example.com, email: bob@example.com, groups: [night] }]
  groups: [{ name: night, role: approver, onCall: { service: pagerduty, schedule: PI7DH85, token: { env: A } } }]
---
clusters: [{ name: prod, nodes: [{ name: a, address: "https://a:8200" }] }]
listen: 0.0.0.0:9410
store: { postgres: { host: db, port: 5432, database: sealwatch, user: sealwatch, password: { env: A } } }
schedule: [{ name: weekly, runbook: snapshot, inputs: { cluster: prod }, when: "0 9 * * MON", timeZone: Europe/Berlin }]
probes: [{ name: login, url: "https://login.example/health", timeout: 3s }]
exporter: { passthrough: { mode: all, exclude: ["vault_route_*"] } }
