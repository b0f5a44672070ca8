# Protects these pods from preemption by training jobs. Unlike system-node-critical, this class never preempts other pods.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "ringrift.clusterName" . }}
  labels: {{ include "ringrift.labels" (list . "agent") }}
value: 1000000000
preemptionPolicy: Never
