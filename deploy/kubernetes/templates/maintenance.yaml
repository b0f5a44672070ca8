{{- if (include "ringrift.maintenance" . | fromJson).config }}
apiVersion: v1
kind: ConfigMap
metadata: {{- include "ringrift.metadata" (list . (print (include "ringrift.name" .) "-maintenance") "agent") | nindent 2 }}
data:
  maintenance.yaml: {{ .Values.maintenance.config | quote }}
{{- end }}
