{{- /* Short enough for the names and labels that Kubernetes makes of it. */}}
{{- define "ringrift.name" -}}
{{- ternary .Release.Name (print .Release.Name "-ringrift") (contains "ringrift" .Release.Name) | trunc 44 | trimSuffix "-" }}
{{- end }}

{{- /* For what belongs to no namespace. */}}
{{- define "ringrift.clusterName" -}}{{ .Release.Namespace }}-{{ include "ringrift.name" . }}{{- end }}

{{- /* Takes a list: the root, and the component. */}}
{{- define "ringrift.selector" -}}
{{- toJson (dict "app.kubernetes.io/instance" (first .).Release.Name "app.kubernetes.io/component" (last .)) }}
{{- end }}
{{- define "ringrift.labels" -}}
{{- include "ringrift.selector" . | fromJson | merge (dict "app.kubernetes.io/name" "ringrift") | toJson }}
{{- end }}

{{- /* Takes a list: the root, the name, and the component. */}}
{{- define "ringrift.metadata" -}}
name: {{ index . 1 }}
namespace: {{ (first .).Release.Namespace | quote }}
labels: {{ include "ringrift.labels" (list (first .) (last .)) }}
{{- end }}

{{- define "ringrift.image" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
# Without this, an invalid setting is reported only as exit code 78.
terminationMessagePolicy: FallbackToLogsOnError
{{- end }}

{{- /* Where pods run. Takes a list: the root, and the values of the servers or of the agent. */}}
{{- define "ringrift.place" -}}
enableServiceLinks: false
imagePullSecrets: {{ toJson (first .).Values.image.pullSecrets }}
nodeSelector:
  kubernetes.io/os: linux
  {{- range $key, $value := omit ((last .).nodeSelector | default dict) "kubernetes.io/os" }}
  {{ quote $key }}: {{ quote $value }}
  {{- end }}
tolerations: {{ toJson (last .).tolerations }}
{{- end }}

{{- /* A virtual node runs no DaemonSet, and an upgrade would wait for it. */}}
{{- define "ringrift.realNodes" -}}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - { key: type, operator: NotIn, values: [virtual-kubelet] }
            - { key: eks.amazonaws.com/compute-type, operator: NotIn, values: [fargate] }
{{- end }}

{{- /* Takes a list: the root, and the variables of one program. The user's settings win. */}}
{{- define "ringrift.env" -}}
{{- $root := first . }}
{{- $name := include "ringrift.name" $root }}
{{- $servers := list }}
{{- range $i := until (int $root.Values.servers.count) }}
{{- $pod := printf "%s-server-%d" $name $i }}
{{- $servers = append $servers (printf "%s=%s://%s.%s-servers.%s.svc:8790/mesh" $pod (include "ringrift.meshScheme" $root) $pod $name $root.Release.Namespace) }}
{{- end }}
{{- $all := dict "RINGRIFT_CLUSTER_ID" $root.Release.Name "RINGRIFT_SERVERS" (join "," $servers) "RINGRIFT_DATA_DIR" "/var/lib/ringrift" "RINGRIFT_MESH_KEY_FILE" "/run/secrets/ringrift/mesh.keys" }}
{{- if $root.Values.secure }}
{{- $all = merge $all (dict "RINGRIFT_MESH_TLS_CA_FILE" "/etc/ringrift-ca/ca.crt" "RINGRIFT_TOKEN_TO_READ" "true") }}
{{- end }}
{{- range $key, $value := mergeOverwrite $all (last .) ($root.Values.settings | default dict) }}
{{- /* YAML would write a large number with an exponent. */}}
{{- $text := ternary (toJson $value) (toString $value) (kindIs "float64" $value) }}
{{- if $text }}
- { name: {{ $key }}, value: {{ quote $text }} }
{{- end }}
{{- end }}
{{- end }}

{{- /* The servers' cluster-wide verbs by resource, as JSON. */}}
{{- define "ringrift.serverRules" -}}
{{- $servers := .Values.servers }}
{{- $rules := dict }}
{{- /* `helm upgrade --reuse-values` keeps the stored values of the first installation, which can lack readNodes and readPods. */}}
{{- if or (dig "readNodes" true $servers) $servers.nodeConditions }}
{{- $_ := set $rules "nodes" (list "get" "list" "watch") }}
{{- end }}
{{- if and (dig "readNodes" true $servers) (dig "readPods" true $servers) }}
{{- $_ := set $rules "pods" (list "list" "watch") }}
{{- end }}
{{- if $servers.drain }}
{{- $_ := set $rules "nodes" (list "get" "list" "watch" "patch") }}
{{- $_ := set $rules "pods" (list "list" "watch") }}
{{- end }}
{{- if $servers.nodeConditions }}
{{- $_ := set $rules "nodes/status" (list "patch") }}
{{- end }}
{{- toJson $rules }}
{{- end }}

{{- /* The etcd values as JSON, with comma-separated endpoints. Empty without endpoints. */}}
{{- define "ringrift.etcd" -}}
{{- $etcd := .Values.etcd | default dict }}
{{- if not (kindIs "map" $etcd) }}
{{- fail "Invalid etcd: expected a map. Use --set 'etcd.endpoints={URL,URL}'." }}
{{- end }}
{{- $endpoints := $etcd.endpoints | default list | join "," | replace " " "," | splitList "," | compact | join "," }}
{{- ternary (dict) (merge (dict "endpoints" $endpoints) $etcd) (empty $endpoints) | toJson }}
{{- end }}

{{- /* The maintenance values as JSON. Empty unless enabled. */}}
{{- define "ringrift.maintenance" -}}
{{- $values := .Values.maintenance | default dict }}
{{- if not (kindIs "map" $values) }}
{{- fail "Invalid maintenance: expected a map. Use --set maintenance.enabled=true." }}
{{- end }}
{{- ternary (dict) $values (empty $values.enabled) | toJson }}
{{- end }}

{{- /* Non-empty if the servers use etcd, which plain settings can also select. */}}
{{- define "ringrift.usesEtcd" -}}
{{- if or (include "ringrift.etcd" . | fromJson) (get (.Values.settings | default dict) "RINGRIFT_ETCD_ENDPOINTS") }}true{{ end }}
{{- range .Values.servers.extraEnv }}{{ if eq .name "RINGRIFT_ETCD_ENDPOINTS" }}true{{ end }}{{ end }}
{{- end }}

{{- /* Non-empty if this upgrade changes the election backend. */}}
{{- define "ringrift.isMigration" -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (print (include "ringrift.name" .) "-server") }}
{{- $used := false }}
{{- range .spec.template.spec.containers }}
{{- range .env }}{{ $used = or $used (eq .name "RINGRIFT_ETCD_ENDPOINTS") }}{{ end }}
{{- end }}
{{- if ne $used (include "ringrift.usesEtcd" $ | empty | not) }}true{{ end }}
{{- end }}
{{- end }}
