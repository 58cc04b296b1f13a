# Copy `calls`, and the `calls` of the cluster, into your own sealwatch.yaml.
calls:
  - name: stop-vault
    description: Clients of a stopped node must use another one.
    danger: disruptive
    program: { argv: [/usr/bin/ssh, -F, /etc/sealwatch/ssh_config, "{node}", stop] }
    timeout: 2m
  - name: start-vault
    description: A node starts with the data and the configuration on its host.
    danger: reversible
    program: { argv: [/usr/bin/ssh, -F, /etc/sealwatch/ssh_config, "{node}", start] }
    timeout: 2m
  - name: restart-vault
    description: A node is unavailable during its restart.
    danger: disruptive
    program: { argv: [/usr/bin/ssh, -F, /etc/sealwatch/ssh_config, "{node}", restart] }
    timeout: 2m
  - name: install-vault
    description: The installation replaces the server's binary.
    danger: disruptive
    inputs: &version
      version: { type: string, pattern: "[0-9][0-9A-Za-z.+-]*" }
    program: { argv: [/usr/bin/ssh, -F, /etc/sealwatch/ssh_config, "{node}", install, "{version}"] }
    timeout: 2m
  - name: verify-vault
    description: Checks that the release runs on the node, and that it can be installed there.
    danger: reading
    inputs: *version
    program: { argv: [/usr/bin/ssh, -F, /etc/sealwatch/ssh_config, "{node}", verify, "{version}"] }
    timeout: 30s
clusters:
  - name: prod
    nodes:
      - { name: vault-1, address: "https://vault-1.example.org:8200" }
      - { name: vault-2, address: "https://vault-2.example.org:8200" }
      - { name: vault-3, address: "https://vault-3.example.org:8200" }
    calls:
      stop: stop-vault
      start: start-vault
      restart: restart-vault
      install: install-vault
      verify: verify-vault
