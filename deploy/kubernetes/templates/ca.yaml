{{- if .Values.secure }}
{{- $name := print (include "ringrift.name" .) "-ca" }}
{{- $tls := .Values.tls | default dict }}
{{- $data := include "ringrift.secretData" (list . ($tls.existingSecret | default $name)) | fromJson }}
{{- if not $tls.existingSecret }}
{{- if not (get $data "ca.key") }}
{{- $new := genCA (print "RingRift CA " (randAlphaNum 8)) 7300 }}
{{- $data = dict "ca.crt" $new.Cert "ca.key" $new.Key }}
{{- end }}
apiVersion: v1
kind: Secret
metadata: {{- include "ringrift.metadata" (list . $name "server") | nindent 2 }}
data:
  ca.crt: {{ get $data "ca.crt" | b64enc }}
  ca.key: {{ get $data "ca.key" | b64enc }}
---
{{- end }}
# Agents and clients read the CA here, so that they need no access to a Secret with a private key.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "ringrift.metadata" (list . $name "server") | nindent 2 }}
data:
  ca.crt: {{ list (get $data "ca.crt") $tls.ca | compact | join "\n" | required (printf "Cannot read ca.crt from Secret %v. Create the Secret first, or pass the CA certificate with --set-file tls.ca=FILE." $tls.existingSecret) | quote }}
{{- end }}
