{{- $name := include "ringrift.name" . }}
# Gives each server a name. The names are there from their first second.
apiVersion: v1
kind: Service
metadata: {{- include "ringrift.metadata" (list . (print $name "-servers") "mesh") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "ringrift.labels" (list . "server") }}
  ports: [{ name: http, port: 8790 }]
---
# For people and programs: any server that answers.
apiVersion: v1
kind: Service
metadata: {{- include "ringrift.metadata" (list . $name "server") | nindent 2 }}
spec:
  selector: {{ include "ringrift.labels" (list . "server") }}
  ports: [{ name: http, port: 8790 }]
{{- $wanted := .Values.serviceMonitor.enabled }}
{{- if ternary (.Capabilities.APIVersions.Has "monitoring.coreos.com/v1/ServiceMonitor") $wanted (kindIs "invalid" $wanted) }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ include "ringrift.labels" (list . "server") | fromJson | merge (deepCopy .Values.serviceMonitor.labels) | toJson }}
spec:
  selector: { matchLabels: {{ include "ringrift.selector" (list . "server") }} }
  # The rules and dashboards of RingRift use these two names of jobs. One server has the values of all nodes.
  endpoints:
    {{- range $job := list "ringrift-servers" "ringrift-nodes" }}
    - port: http
      honorLabels: true
      {{- if eq (toString $.Values.settings.RINGRIFT_TOKEN_TO_READ) "true" }}
      authorization: { credentials: { name: {{ include "ringrift.secret" $ }}, key: api-token } }
      {{- end }}
      {{- if eq $job "ringrift-servers" }}
      params: { nodes: ["no"] }
      {{- end }}
      relabelings:
        {{- if eq $job "ringrift-nodes" }}
        - { action: keep, sourceLabels: [__meta_kubernetes_pod_name], regex: {{ $name }}-server-0 }
        {{- end }}
        - { action: replace, targetLabel: job, replacement: {{ $job }} }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
        # Rules compare servers in all but `instance`.
        - { action: labeldrop, regex: pod }
    {{- end }}
{{- end }}
