{{- $name := include "ringrift.name" . }}
# Headless Service that gives each server a DNS name, even before it is ready.
apiVersion: v1
kind: Service
metadata: {{- include "ringrift.metadata" (list . (print $name "-servers") "mesh") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "ringrift.labels" (list . "server") }}
  ports: [{ name: http, port: 8790 }]
---
# Dashboard and API endpoint. Routes to any available server.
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
  # The bundled rules and dashboards depend on these two job names. Every server exposes the metrics of all nodes.
  endpoints:
    {{- range $job := list "ringrift-servers" "ringrift-nodes" }}
    - port: http
      honorLabels: true
      {{- if include "ringrift.tokenToRead" $ }}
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
        # The rules require server series to differ only in `instance`.
        - { action: labeldrop, regex: pod }
    {{- end }}
{{- end }}
