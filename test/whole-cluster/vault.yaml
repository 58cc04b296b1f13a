# What the official charts make of raft with three servers, as far as a test needs it. checks.ts fills in IMAGE and PROGRAM.
apiVersion: v1
kind: Namespace
metadata: { name: vault }
---
apiVersion: v1
kind: Namespace
metadata: { name: vault-drills, labels: { pod-security.kubernetes.io/enforce: restricted } }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: vault-reviews-tokens }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:auth-delegator" }
subjects: [{ kind: ServiceAccount, namespace: vault, name: default }]
---
apiVersion: v1
kind: Service
metadata: { name: vault-internal, namespace: vault }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: vault, component: server }
  ports: [{ name: http, port: 8200 }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: vault, namespace: vault }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app.kubernetes.io/name: vault, component: server } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: vault, namespace: vault }
data:
  server.hcl: |
    disable_mlock = true
    listener "tcp" {
      address = "0.0.0.0:8200"
      tls_disable = true
    }
    storage "raft" {
      path = "/data"
      retry_join { leader_api_addr = "http://vault-0.vault-internal:8200" }
      retry_join { leader_api_addr = "http://vault-1.vault-internal:8200" }
      retry_join { leader_api_addr = "http://vault-2.vault-internal:8200" }
    }
    telemetry {
      prometheus_retention_time = "1h"
      disable_hostname = true
    }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: vault, namespace: vault }
spec:
  serviceName: vault-internal
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy: { type: RollingUpdate }
  selector: { matchLabels: { app.kubernetes.io/name: vault, component: server } }
  template:
    metadata: { labels: { app.kubernetes.io/name: vault, component: server } }
    spec:
      terminationGracePeriodSeconds: 10
      securityContext: { runAsUser: 100, runAsGroup: 1000, fsGroup: 1000 }
      volumes: [{ name: config, configMap: { name: vault } }]
      containers:
        - name: vault
          image: IMAGE
          command: [PROGRAM, server, -config=/config/server.hcl]
          env:
            - { name: VAULT_RAFT_NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: VAULT_ADDR, value: "http://127.0.0.1:8200" }
            - { name: VAULT_API_ADDR, value: "http://$(POD_IP):8200" }
            - { name: VAULT_CLUSTER_ADDR, value: "https://$(VAULT_RAFT_NODE_ID).vault-internal:8201" }
          ports: [{ name: http, containerPort: 8200 }]
          readinessProbe: { httpGet: { path: "/v1/sys/health?standbyok=true", port: 8200 }, periodSeconds: 2 }
          volumeMounts: [{ name: data, mountPath: /data }, { name: config, mountPath: /config }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
