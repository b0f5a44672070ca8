# Trainings do not push these pods from their nodes. And unlike system-node-critical, it never ends a training to make room.
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ include "ringrift.clusterName" . }}
  labels: {{ include "ringrift.labels" (list . "agent") }}
value: 1000000000
preemptionPolicy: Never
