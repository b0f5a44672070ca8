# Allows a RingRift Health server to cordon and uncordon nodes. It grants no permission to create or delete pods.
# Create the namespace first: kubectl create namespace ringrift
apiVersion: v1
kind: ServiceAccount
metadata:
  name: ringrift-recovery
  namespace: ringrift
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: ringrift-recovery
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [get, list, watch, patch]
  # Used to report which pods hold GPUs, and which are still running on a cordoned node.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: ringrift-recovery
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: ringrift-recovery
subjects:
  - kind: ServiceAccount
    name: ringrift-recovery
    namespace: ringrift
