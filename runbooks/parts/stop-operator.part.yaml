# A person stops the operator that owns the StatefulSet. sealwatch may read neither its resource nor its Deployment.
explicit: true
inputs:
  operator: { type: string, pattern: ".*", description: "Its name, from `kubernetes.access`." }
steps:
  - id: stop_operator
    title: Stop the operator
    manual:
      - While it runs, ${inputs.operator} undoes changes to the StatefulSet. The cluster's own pods keep running.
      - when: operatorCommand("stop").contains("OPERATOR")
        say: Find its Deployment with `kubectl get deployments -A`.
    commands: ['${operatorCommand("stop")}']
    labels: { done: It is stopped }
    ifSkipped: The operator may start or replace pods at any time.
    help: >-
      First suspend what deploys it, such as Argo CD. If the command finds nothing, scale the operator's Deployment to 0.
      That also stops its work on other clusters.
