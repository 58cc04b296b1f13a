apiVersion: v2
name: servers
version: 1.0.0
description: >-
  Three raft servers, run as vault-helm 0.34.1 and openbao-helm 0.29.2 run them. It reads those of their values that
  servers.ts sets, so the commands that runbooks print for them work here. `nameOverride` is the product.
