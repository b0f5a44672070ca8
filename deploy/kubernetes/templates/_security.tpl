{{- /* The stored values that `--reuse-values` keeps can lack `secure`, `tls` and `networkPolicy`. */}}

{{- /* Secure mode uses a new Secret: the kubelet would deliver changes of the previous one to the agents that still mount it. */}}
{{- define "ringrift.secret" -}}
{{- .Values.existingSecret | default (print (include "ringrift.name" .) (ternary "" "-server" (not .Values.secure))) }}
{{- end }}

{{- /* A node may read every key of a Secret that one of its pods mounts, so selecting `items` is not enough. */}}
{{- define "ringrift.agentSecret" -}}
{{- if .Values.secure }}{{ .Values.agent.existingSecret | default (print (include "ringrift.name" .) "-agent") }}
{{- else }}{{ include "ringrift.secret" . }}{{ end }}
{{- end }}

{{- /* The decoded data of a Secret as JSON; empty if it is missing. Takes a list: the root, and the name. */}}
{{- define "ringrift.secretData" -}}
{{- $data := dict }}
{{- range $key, $value := (lookup "v1" "Secret" (first .).Release.Namespace (last . | toString)).data }}
{{- $_ := set $data $key (b64dec $value) }}
{{- end }}
{{- toJson $data }}
{{- end }}

{{- define "ringrift.httpScheme" -}}http{{ if .Values.secure }}s{{ end }}{{- end }}
{{- define "ringrift.meshScheme" -}}ws{{ if .Values.secure }}s{{ end }}{{- end }}

{{- /* Non-empty if read access requires a token. Accepts the same spellings as the servers. */}}
{{- define "ringrift.tokenToRead" -}}
{{- if or .Values.secure (has (.Values.settings.RINGRIFT_TOKEN_TO_READ | toString | lower) (list "true" "yes" "on")) }}true{{ end }}
{{- end }}

{{- /* The Secret key of the token that readers use; empty if they need none. A Secret that 0.1.0 created has no viewer token. */}}
{{- define "ringrift.readToken" -}}
{{- if include "ringrift.tokenToRead" . }}
{{- $data := include "ringrift.secretData" (list . (include "ringrift.secret" .)) | fromJson }}
{{- if or .Values.secure (get $data "viewer-token") (not (or $data .Values.existingSecret)) }}viewer-token{{ else }}api-token{{ end }}
{{- end }}
{{- end }}

{{- /* Non-empty if this upgrade turns secure mode on or off. */}}
{{- define "ringrift.isSecureSwitch" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (print (include "ringrift.name" .) "-server") }}
{{- if eq (toJson .spec.template.spec.containers | contains "/etc/ringrift-ca/ca.crt") (not $.Values.secure) }}true{{ end }}
{{- end }}
{{- end }}
