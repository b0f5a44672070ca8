{{- if not .Values.existingSecret }}
{{- $name := include "ringrift.name" . }}
{{- $old := (lookup "v1" "Secret" .Release.Namespace $name).data | default dict }}
apiVersion: v1
kind: Secret
metadata: {{- include "ringrift.metadata" (list . $name "server") | nindent 2 }}
data:
  mesh.keys: {{ get $old "mesh.keys" | default (printf "k1:%s\n" (randBytes 32) | b64enc) }}
  api-token: {{ get $old "api-token" | default (randAlphaNum 40 | b64enc) }}
{{- end }}
