{{- /* Says at once what would else be pods that never start, or a value that does nothing. */}}
{{- $count := int .Values.servers.count }}
{{- if or (lt $count 1) (gt $count 7) }}
{{- fail "servers.count must be 1 to 7. With 3, one server may fail." }}
{{- end }}
{{- /* Servers refuse such a list, since the old and the new one could each elect a leader. */}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (print (include "ringrift.name" .) "-server") }}
{{- $before := dig "spec" "replicas" 0 $running | int }}
{{- if and (gt $before 1) (eq $count 1) }}
{{- fail (printf "%d servers run, and they cannot become one again. Keep --set servers.count=%d, or install anew." $before $before) }}
{{- else if and (gt $before 1) (gt (max (sub $count $before) (sub $before $count)) 1) }}
{{- fail (printf "%d servers run, and their number changes by one in each upgrade. First use --set servers.count=%d --wait." $before (add $before (ternary 1 -1 (gt $count $before)))) }}
{{- end }}
{{- $known := dict "" (list "image" "existingSecret" "settings" "keepData" "servers" "agent" "serviceMonitor" "global" "enabled") }}
{{- $shared := list "resources" "priorityClassName" "nodeSelector" "tolerations" "extraEnv" "extraVolumes" "extraVolumeMounts" }}
{{- $_ := set $known "image" (list "repository" "tag" "pullPolicy" "pullSecrets") }}
{{- $_ := set $known "servers" (concat $shared (list "count" "storage" "storageClass" "drain" "publicUrl" "rules")) }}
{{- $_ := set $known "agent" (concat $shared (list "runtimeClassName" "expectedGpus" "jobLabel" "maxUnavailable")) }}
{{- $_ := set $known "serviceMonitor" (list "enabled" "labels") }}
{{- range $group, $names := $known }}
{{- range $key := keys (ternary (omit $.Values) (get $.Values $group) (empty $group)) }}
{{- if not (has $key $names) }}
{{- fail (printf "The chart has no value %s. It has: %s." (trimPrefix "." (print $group "." $key)) (join ", " (without $names "global" (ternary "enabled" "" (empty $group))))) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* `helm template` sees no cluster. */}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
{{- if and .Release.IsInstall .Values.servers.storage (kindIs "invalid" .Values.servers.storageClass) }}
{{- $hasDefault := false }}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
{{- range $key, $value := .metadata.annotations }}
{{- $hasDefault = or $hasDefault (and (hasSuffix "kubernetes.io/is-default-class" $key) (eq $value "true")) }}
{{- end }}
{{- end }}
{{- if not $hasDefault }}
{{- fail "This cluster has no default StorageClass for the servers' volumes. Name one with --set servers.storageClass=NAME, or go without volumes: --set servers.storage=" }}
{{- end }}
{{- end }}
{{- with .Values.agent.runtimeClassName }}
{{- if not (lookup "node.k8s.io/v1" "RuntimeClass" "" .) }}
{{- fail (printf "This cluster has no RuntimeClass %s, so no agent would start. See: kubectl get runtimeclasses" .) }}
{{- end }}
{{- end }}
{{- end }}
