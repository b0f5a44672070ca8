{{- /* Rejects values that would lose state or defeat secure mode. */}}
{{- $name := include "ringrift.name" . }}
{{- $tls := .Values.tls | default dict }}
{{- $isSwitch := include "ringrift.isSecureSwitch" . }}
{{- $hasCluster := lookup "v1" "Namespace" "" "kube-system" }}
{{- $previous := (lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-server")).spec }}
{{- if $isSwitch }}
{{- if not (or .Values.servers.storage (include "ringrift.usesEtcd" .)) }}
{{- fail "Changing secure requires persistent volumes: with an empty servers.storage, restarted servers cannot copy the state from the others. Reinstall the release instead." }}
{{- else if or (include "ringrift.isMigration" .) (ne (int $previous.replicas) (int .Values.servers.count)) }}
{{- fail "Cannot change secure together with servers.count or the election backend. Use separate upgrades." }}
{{- end }}
{{- end }}
{{- if not .Values.secure }}
{{- if or $tls.existingSecret $tls.ca .Values.agent.existingSecret }}
{{- fail "tls.existingSecret, tls.ca and agent.existingSecret require secure=true. Set it, or clear them." }}
{{- end }}
{{- else }}
{{- $variables := deepCopy (.Values.settings | default dict) }}
{{- range concat (.Values.servers.extraEnv | default list) (.Values.agent.extraEnv | default list) }}{{ $_ := set $variables .name .value }}{{ end }}
{{- range $key, $value := $variables }}
{{- $opensReading := and (eq $key "RINGRIFT_TOKEN_TO_READ") (not (has (toString $value | lower) (list "true" "yes" "on"))) }}
{{- if or $opensReading (regexMatch "^RINGRIFT_(MESH_KEY|(MESH_)?TLS_.*)_FILE$" $key) }}
{{- fail (printf "%s conflicts with secure=true. Remove it from settings and extraEnv." $key) }}
{{- end }}
{{- end }}
{{- if and $tls.ca (or (contains "PRIVATE KEY" $tls.ca) (not (contains "BEGIN CERTIFICATE" $tls.ca))) }}
{{- fail "Invalid tls.ca: expected PEM certificates and no private key. Use --set-file tls.ca=FILE." }}
{{- end }}
{{- $serverSecret := include "ringrift.secret" . }}
{{- $agentSecret := include "ringrift.agentSecret" . }}
{{- if or (ne (not .Values.existingSecret) (not .Values.agent.existingSecret)) (has $agentSecret (list $serverSecret $tls.existingSecret)) }}
{{- fail "With secure=true, agents need their own Secret. Set existingSecret and agent.existingSecret to different Secrets, or clear both to generate them. See `ringrift manual kubernetes-operations`." }}
{{- end }}
{{- if and .Values.existingSecret (not $tls.existingSecret) (not $hasCluster) }}
{{- fail "Without access to the cluster, every render would generate a new CA. Set tls.existingSecret and tls.ca." }}
{{- end }}
{{- $required := list }}
{{- with $tls.existingSecret }}{{ $required = append $required (list . "tls.crt" "tls.key") }}{{ end }}
{{- if .Values.existingSecret }}
{{- $required = concat $required (list (list $serverSecret "mesh.keys" "api-token" "viewer-token") (list $agentSecret "mesh.keys")) }}
{{- if .Values.serviceMonitor.scrapeAgents }}{{ $required = append $required (list $agentSecret "viewer-token" "tls.crt" "tls.key") }}{{ end }}
{{- $server := include "ringrift.secretData" (list . $serverSecret) | fromJson }}
{{- $agent := include "ringrift.secretData" (list . $agentSecret) | fromJson }}
{{- range regexFindAll `(?m)^[ \t]*\w\S+` (get $agent "mesh.keys") -1 }}
{{- if or (hasKey $agent "api-token") (not (contains "/*:" .)) (and $server (not (contains (trim .) (get $server "mesh.keys")))) }}
{{- fail (printf "Invalid agent.existingSecret: expected no api-token, and only shared agent keys (NAME/*:KEY) that are also in Secret %s." $serverSecret) }}
{{- end }}
{{- end }}
{{- if $isSwitch }}
{{- range $previous.template.spec.volumes }}
{{- if eq .name "secret" }}
{{- $exposedName := .secret.secretName }}
{{- $exposed := include "ringrift.secretData" (list $ $exposedName) | fromJson }}
{{- range append (regexFindAll `[A-Za-z\d+/]{43,}` (get $exposed "mesh.keys") -1) (get $exposed "api-token" | trim) | compact }}
{{- if or (contains . (get $server "mesh.keys")) (eq . (get $server "api-token" | trim)) }}
{{- fail (printf "Every node had access to Secret %s. Set existingSecret to a new Secret with a new cluster key and API token." $exposedName) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- /* A parent chart may create the Secrets in the same release. */}}
{{- if and $hasCluster .Chart.IsRoot }}
{{- range $entry := $required }}
{{- $data := include "ringrift.secretData" (list $ (first $entry)) | fromJson }}
{{- range rest $entry }}
{{- if not (get $data .) }}
{{- fail (printf "Namespace %s has no Secret %v with the key %s. Create it first." $.Release.Namespace (first $entry) .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
