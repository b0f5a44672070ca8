{{- /* Removes the node condition. These hooks run after Helm has revoked the servers' permission to write it, so a leader that is still running cannot restore it. As in removal.yaml, `helm template` renders nothing. */}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
{{- $type := "RingRiftDrainRecommended" }}
{{- $events := "post-delete" }}
{{- if not .Values.servers.nodeConditions }}
{{- /* A rollback runs the hooks of its target, which cannot know what later revisions enable. */}}
{{- $events = "post-rollback" }}
{{- if .Release.IsUpgrade }}
{{- $wasEnabled := lookup "rbac.authorization.k8s.io/v1" "ClusterRole" "" (include "ringrift.clusterName" .) | toJson | contains "nodes/status" }}
{{- /* After a failed upgrade, the permission is gone and the conditions are not. */}}
{{- range (lookup "v1" "Node" "" "").items }}
{{- range .status.conditions }}
{{- $wasEnabled = or $wasEnabled (eq .type $type) }}
{{- end }}
{{- end }}
{{- if $wasEnabled }}
{{- $events = "post-upgrade,post-rollback,post-delete" }}
{{- end }}
{{- end }}
{{- end }}
{{- $name := print (include "ringrift.name" .) "-condition-removal" }}
{{- $role := print (include "ringrift.clusterName" .) "-condition-removal" }}
{{- $labels := include "ringrift.labels" (list . "condition-removal") }}
{{- $hook := dict "helm.sh/hook" $events "helm.sh/hook-weight" "-2" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" }}
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "ringrift.metadata" (list . $name "condition-removal") | nindent 2 }}
  annotations: {{ toJson $hook }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: {{ $role }}, labels: {{ $labels }}, annotations: {{ toJson $hook }} }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [list] }
  - { apiGroups: [""], resources: [nodes/status], verbs: [patch] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ $role }}, labels: {{ $labels }}, annotations: {{ toJson $hook }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }} }]
---
apiVersion: batch/v1
kind: Job
metadata: {{- include "ringrift.metadata" (list . $name "condition-removal") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "-1") $hook | toJson }}
spec:
  activeDeadlineSeconds: 280
  template:
    metadata:
      labels: {{ $labels }}
    spec:
      {{- /* The condition may have gotten every node cordoned. */}}
      {{- $tolerations := append (.Values.servers.tolerations | default list) (dict "key" "node.kubernetes.io/unschedulable" "operator" "Exists") }}
      {{- include "ringrift.place" (list . (dict "nodeSelector" .Values.servers.nodeSelector "tolerations" $tolerations)) | nindent 6 }}
      restartPolicy: Never
      serviceAccountName: {{ $name }}
      securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: removal
          {{- include "ringrift.image" . | nindent 10 }}
          command: [node, --input-type=module, --eval, {{ .Files.Get "remove-conditions.mjs" | quote }}, {{ $type }}]
          env: [{ name: NODE_EXTRA_CA_CERTS, value: /var/run/secrets/kubernetes.io/serviceaccount/ca.crt }]
          resources: {{ toJson .Values.servers.resources }}
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
{{- end }}
