{{- $name := include "ringrift.name" . }}
{{- /* An agent reads the labels of pods. It cannot list them, and changes nothing. */}}
{{- $accounts := list (dict "suffix" "-agent" "component" "agent" "rules" (dict "pods" (list "get"))) }}
{{- $accounts = append $accounts (dict "suffix" "" "component" "server" "rules" (include "ringrift.serverRules" . | fromJson)) }}
{{- range $accounts }}
{{- $role := print (include "ringrift.clusterName" $) .suffix }}
---
apiVersion: v1
kind: ServiceAccount
metadata: {{- include "ringrift.metadata" (list $ (print $name .suffix) .component) | nindent 2 }}
{{- if .rules }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels: {{ include "ringrift.labels" (list $ .component) }}
rules:
  {{- range $resource, $verbs := .rules }}
  - { apiGroups: [""], resources: [{{ $resource }}], verbs: {{ toJson $verbs }} }
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels: {{ include "ringrift.labels" (list $ .component) }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}{{ .suffix }}, namespace: {{ quote $.Release.Namespace }} }]
{{- end }}
{{- end }}
{{- if .Values.servers.nodeConditions }}
{{- $role := print (include "ringrift.clusterName" .) "-events" }}
---
# Kubernetes keeps the Events of Nodes in the default namespace.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $role }}, namespace: default, labels: {{ include "ringrift.labels" (list . "server") }} }
rules:
  - { apiGroups: [""], resources: [events], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $role }}, namespace: default, labels: {{ include "ringrift.labels" (list . "server") }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $role }} }
subjects: [{ kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }} }]
{{- end }}
