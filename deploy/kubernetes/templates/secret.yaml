{{- if not .Values.existingSecret }}
{{- $name := include "ringrift.secret" . }}
{{- $old := include "ringrift.secretData" (list . $name) | fromJson }}
{{- $keys := printf "k1:%s\n" (randBytes 32) }}
{{- if .Values.secure }}{{ $keys = printf "servers1:%s\nagents1/*:%s\n" (randBytes 32) (randBytes 32) }}{{ end }}
{{- $keys = get $old "mesh.keys" | default $keys }}
{{- $viewerToken := get $old "viewer-token" | default (randAlphaNum 40) }}
apiVersion: v1
kind: Secret
metadata: {{- include "ringrift.metadata" (list . $name "server") | nindent 2 }}
data:
  mesh.keys: {{ b64enc $keys }}
  api-token: {{ get $old "api-token" | default (randAlphaNum 40) | b64enc }}
  {{- if or .Values.secure (not $old) (get $old "viewer-token") }}
  viewer-token: {{ b64enc $viewerToken }}
  {{- end }}
{{- if .Values.secure }}
{{- $agentSecret := include "ringrift.agentSecret" . }}
---
apiVersion: v1
kind: Secret
metadata: {{- include "ringrift.metadata" (list . $agentSecret "agent") | nindent 2 }}
data:
  mesh.keys: {{ regexFindAll `(?m)^[\w.-]+/\*:\S+` $keys -1 | join "\n" | required (printf "mesh.keys in Secret %s has no shared agent key. Add a line of the form NAME/*:KEY." $name) | b64enc }}
  {{- if .Values.serviceMonitor.scrapeAgents }}
  {{- $pair := include "ringrift.secretData" (list . $agentSecret) | fromJson }}
  {{- if not (get $pair "tls.key") }}
  {{- /* Self-signed, so that clients of the servers never trust a key that is on every node. */}}
  {{- $new := genSelfSignedCert "ringrift-agent" nil (list "ringrift-agent") 7300 }}
  {{- $pair = dict "tls.crt" $new.Cert "tls.key" $new.Key }}
  {{- end }}
  viewer-token: {{ b64enc $viewerToken }}
  tls.crt: {{ get $pair "tls.crt" | b64enc }}
  tls.key: {{ get $pair "tls.key" | b64enc }}
  {{- end }}
{{- end }}
{{- end }}
