{{- /* Says at once what would else be pods that never start, or a value that does nothing. */}}
{{- $count := int .Values.servers.count }}
{{- if or (lt $count 1) (gt $count 7) }}
{{- fail "servers.count must be between 1 and 7. Use 3 to tolerate the failure of one server." }}
{{- end }}
{{- $name := include "ringrift.name" . }}
{{- $before := lookup "apps/v1" "StatefulSet" .Release.Namespace (print $name "-server") | dig "spec" "replicas" 0 | int }}
{{- $listed := int .Values.servers.listed }}
{{- if include "ringrift.isMigration" . }}
{{- if not .Values.servers.storage }}
{{- fail "Migrating to or from etcd requires persistent volumes: with an empty servers.storage, restarted servers have no state to migrate. Reinstall the release instead." }}
{{- else if and $before (ne $count $before) }}
{{- fail (printf "Cannot change servers.count while migrating to or from etcd. Migrate with --set servers.count=%d, then scale in a second upgrade." $before) }}
{{- end }}
{{- end }}
{{- if include "ringrift.usesEtcd" . }}
{{- /* Servers register themselves and any one of them can lead, so every count is safe. */}}
{{- /* Once `ringrift servers` has changed the list, it no longer follows the pods, and the chart cannot read it. */}}
{{- else if and $listed (gt $count $listed) }}
{{- fail (printf "servers.listed is %d, so new servers do not join automatically. Add --set servers.listed=%d. After the upgrade, run for each new pod: ringrift servers add %s://POD.%s-servers.%s.svc:8790/mesh" $listed $count (include "ringrift.meshScheme" .) $name .Release.Namespace) }}
{{- /* Kubernetes ends the pods at once, and only a majority of the present list can remove them from it. */}}
{{- else if or (lt $count $listed) (and (not $listed) (le (mul 2 $count) $before)) }}
{{- $steps := list }}
{{- range $i := untilStep (sub (max $before $listed) 1 | int) (sub $count 1 | int) -1 }}
{{- $steps = append $steps (printf "ringrift servers remove %s-server-%d" $name $i) }}
{{- end }}
{{- $why := ternary (printf "servers.listed is %d, so the server list does not follow servers.count" $listed) (printf "%d of %d servers cannot elect a leader" $count $before) (gt $listed 0) }}
{{- fail (printf "%s. First run: %s. Then upgrade with --set servers.count=%d --set servers.listed=%d" $why (join "; " $steps) $count $count) }}
{{- end }}
{{- $known := dict "" (list "image" "secure" "tls" "networkPolicy" "existingSecret" "settings" "keepData" "etcd" "servers" "agent" "maintenance" "serviceMonitor" "global" "enabled") }}
{{- $shared := list "resources" "priorityClassName" "nodeSelector" "tolerations" "extraEnv" "extraVolumes" "extraVolumeMounts" }}
{{- $_ := set $known "image" (list "repository" "tag" "pullPolicy" "pullSecrets") }}
{{- $_ := set $known "servers" (concat $shared (list "count" "listed" "storage" "storageClass" "readNodes" "readPods" "drain" "nodeConditions" "publicUrl" "rules")) }}
{{- $_ := set $known "agent" (concat $shared (list "existingSecret" "runtimeClassName" "expectedGpus" "jobLabel" "maxUnavailable")) }}
{{- $_ := set $known "serviceMonitor" (list "enabled" "labels" "scrapeAgents") }}
{{- if .Values.maintenance }}
{{- $_ := set $known "maintenance" (list "enabled" "config" "resources") }}
{{- end }}
{{- if .Values.tls }}
{{- $_ := set $known "tls" (list "existingSecret" "ca") }}
{{- end }}
{{- if .Values.networkPolicy }}
{{- $_ := set $known "networkPolicy" (list "enabled" "nodeCidrs" "from") }}
{{- end }}
{{- if .Values.etcd }}
{{- $_ := set $known "etcd" (list "endpoints" "caSecret" "clientCertSecret" "authSecret") }}
{{- end }}
{{- range $group, $names := $known }}
{{- range $key := keys (ternary (omit $.Values) (get $.Values $group) (empty $group)) }}
{{- if not (has $key $names) }}
{{- fail (printf "Unknown chart value %s. Valid values: %s." (trimPrefix "." (print $group "." $key)) (join ", " (without $names "global" (ternary "enabled" "" (empty $group))))) }}
{{- end }}
{{- end }}
{{- end }}
{{- if hasKey (.Values.settings | default dict) "RINGRIFT_KUBERNETES_CONDITIONS" }}
{{- fail "Use servers.nodeConditions instead of settings.RINGRIFT_KUBERNETES_CONDITIONS. It also manages the permissions and the cleanup." }}
{{- end }}
{{- range $key, $value := dict "secure" .Values.secure "networkPolicy.enabled" (.Values.networkPolicy).enabled "maintenance.enabled" (.Values.maintenance).enabled "servers.readNodes" .Values.servers.readNodes "servers.readPods" .Values.servers.readPods "servers.nodeConditions" .Values.servers.nodeConditions "serviceMonitor.scrapeAgents" .Values.serviceMonitor.scrapeAgents }}
{{- if not (has (kindOf $value) (list "bool" "invalid")) }}
{{- fail (printf "Invalid %s: expected true or false, without quotes." $key) }}
{{- end }}
{{- end }}
{{- if not (kindIs "string" ((.Values.maintenance).config | default "")) }}
{{- fail "Invalid maintenance.config: expected text. Use --set-file maintenance.config=maintenance.yaml, or `config: |` in a values file." }}
{{- end }}
{{- if and (.Values.maintenance).enabled (not .Values.servers.drain) }}
{{- fail "maintenance.enabled requires servers.drain=true, so that the servers can verify that a node is cordoned and empty." }}
{{- end }}
{{- $etcd := include "ringrift.etcd" . | fromJson }}
{{- $etcdSecrets := dict "caSecret" (list "ca.crt") "clientCertSecret" (list "tls.crt" "tls.key") "authSecret" (list "username" "password") }}
{{- if $etcd }}
{{- $endpoints := splitList "," $etcd.endpoints }}
{{- if or (gt (len $endpoints) 9) (ne (len $endpoints) (len (uniq $endpoints))) }}
{{- fail "Invalid etcd.endpoints: expected at most 9 URLs, without duplicates." }}
{{- end }}
{{- range $endpoints }}
{{- if contains "@" $etcd.endpoints }}
{{- fail "Invalid etcd.endpoints: a URL contains credentials. Use etcd.authSecret instead." }}
{{- else if or (not (regexMatch `^https?://([\w.-]+|\[[\da-fA-F:.]+\])(:[1-9]\d{0,4})?/?$` .)) (gt (regexFind `:\d+/?$` . | trimAll ":/" | int) 65535) }}
{{- fail (printf "Invalid etcd.endpoints entry %q: expected a URL such as https://etcd-0.etcd:2379." .) }}
{{- else if and (hasPrefix "http:" .) (or $etcd.caSecret $etcd.clientCertSecret $etcd.authSecret) }}
{{- fail (printf "Invalid etcd.endpoints entry %q: certificates and passwords require https://." .) }}
{{- end }}
{{- end }}
{{- range $key, $_ := $etcdSecrets }}
{{- if not (regexMatch `^[a-z\d.-]*$` (get $etcd $key | default "" | toString)) }}
{{- fail (printf "Invalid etcd.%s: expected the name of a Secret." $key) }}
{{- end }}
{{- end }}
{{- $variables := list }}
{{- range $key, $value := .Values.settings }}{{ if $value }}{{ $variables = append $variables $key }}{{ end }}{{ end }}
{{- range .Values.servers.extraEnv }}{{ $variables = append $variables .name }}{{ end }}
{{- range $variables }}
{{- if regexMatch "^RINGRIFT_(ELECTOR$|ETCD_)" . }}
{{- fail (printf "%s conflicts with etcd.endpoints. Remove it from settings and servers.extraEnv." .) }}
{{- end }}
{{- end }}
{{- end }}
{{- /* `helm template` sees no cluster. */}}
{{- if lookup "v1" "Namespace" "" "kube-system" }}
{{- range $value, $keys := $etcdSecrets }}
{{- /* A parent chart may create the Secret in the same release. */}}
{{- if and (get $etcd $value) $.Chart.IsRoot }}
{{- $secret := get $etcd $value | toString }}
{{- $data := (lookup "v1" "Secret" $.Release.Namespace $secret).data | default dict }}
{{- range $keys }}
{{- if not (get $data .) }}
{{- fail (printf "Invalid etcd.%s: namespace %s has no Secret %s with the key %s. Create it first." $value $.Release.Namespace $secret .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if and .Release.IsInstall .Values.servers.storage (kindIs "invalid" .Values.servers.storageClass) }}
{{- $hasDefault := false }}
{{- range (lookup "storage.k8s.io/v1" "StorageClass" "" "").items }}
{{- range $key, $value := .metadata.annotations }}
{{- $hasDefault = or $hasDefault (and (hasSuffix "kubernetes.io/is-default-class" $key) (eq $value "true")) }}
{{- end }}
{{- end }}
{{- if not $hasDefault }}
{{- fail "This cluster has no default StorageClass for the server volumes. Specify one with --set servers.storageClass=NAME, or disable persistence: --set servers.storage=" }}
{{- end }}
{{- end }}
{{- with .Values.agent.runtimeClassName }}
{{- if not (lookup "node.k8s.io/v1" "RuntimeClass" "" .) }}
{{- fail (printf "This cluster has no RuntimeClass %s, so agent pods cannot start. List the available classes with: kubectl get runtimeclasses" .) }}
{{- end }}
{{- end }}
{{- end }}
