{{- $name := include "ringrift.name" . }}
# Headless Service that gives each server a DNS name, even before it is ready.
apiVersion: v1
kind: Service
metadata: {{- include "ringrift.metadata" (list . (print $name "-servers") "mesh") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "ringrift.labels" (list . "server") }}
  ports: [{ name: http, port: 8790{{ if .Values.secure }}, appProtocol: https{{ end }} }]
---
# Dashboard and API endpoint. Routes to any available server.
apiVersion: v1
kind: Service
metadata: {{- include "ringrift.metadata" (list . $name "server") | nindent 2 }}
spec:
  selector: {{ include "ringrift.labels" (list . "server") }}
  ports: [{ name: http, port: 8790{{ if .Values.secure }}, appProtocol: https{{ end }} }]
{{- $scrapeAgents := .Values.serviceMonitor.scrapeAgents }}
{{- if $scrapeAgents }}
---
# Lists the agents as scrape targets, including those that are not ready.
apiVersion: v1
kind: Service
metadata: {{- include "ringrift.metadata" (list . (print $name "-agents") "agent") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "ringrift.labels" (list . "agent") }}
  ports: [{ name: agent, port: {{ .Values.settings.RINGRIFT_AGENT_PORT | default 8791 | int }} }]
{{- end }}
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
  {{- if $scrapeAgents }}
  selector:
    matchLabels: { app.kubernetes.io/instance: {{ quote .Release.Name }} }
    matchExpressions: [{ key: app.kubernetes.io/component, operator: In, values: [server, agent] }]
  {{- else }}
  selector: { matchLabels: {{ include "ringrift.selector" (list . "server") }} }
  {{- end }}
  # The bundled rules and dashboards depend on these job names. Every server exposes the metrics of all nodes.
  endpoints:
    {{- range $job := list "ringrift-servers" (ternary "ringrift-nodes" "ringrift-agents" (not $scrapeAgents)) }}
    {{- $isAgent := eq $job "ringrift-agents" }}
    - port: {{ ternary "agent" "http" $isAgent }}
      honorLabels: true
      {{- with include "ringrift.readToken" $ }}
      authorization: { credentials: { name: {{ include "ringrift.secret" $ }}, key: {{ . }} } }
      {{- end }}
      {{- if $.Values.secure }}
      scheme: https
      {{- if $isAgent }}
      tlsConfig: { serverName: ringrift-agent, ca: { secret: { name: {{ include "ringrift.agentSecret" $ }}, key: tls.crt } } }
      {{- else }}
      tlsConfig: { serverName: {{ $name }}.{{ $.Release.Namespace }}.svc, ca: { configMap: { name: {{ $name }}-ca, key: ca.crt } } }
      {{- end }}
      {{- end }}
      {{- if eq $job "ringrift-servers" }}
      params: { nodes: ["no"] }
      {{- end }}
      relabelings:
        {{- if eq $job "ringrift-nodes" }}
        - { action: keep, sourceLabels: [__meta_kubernetes_pod_name], regex: {{ $name }}-server-0 }
        {{- end }}
        - { action: replace, targetLabel: job, replacement: {{ $job }} }
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_{{ ternary "node_name" "name" $isAgent }}] }
        # The rules require server series to differ only in `instance`.
        - { action: labeldrop, regex: pod }
    {{- end }}
{{- end }}
