{{- $name := include "ringrift.name" . }}
{{- $servers := .Values.servers }}
{{- $selector := include "ringrift.selector" (list . "server") }}
{{- $etcd := include "ringrift.etcd" . | fromJson }}
{{- $hasEtcdFiles := or $etcd.caSecret $etcd.clientCertSecret $etcd.authSecret }}
{{- $tlsSecret := (.Values.tls).existingSecret }}
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "ringrift.metadata" (list . (print $name "-server") "server") | nindent 2 }}
spec:
  serviceName: {{ $name }}-servers
  replicas: {{ $servers.count }}
  # Pods start in parallel. Upgrades are rolling, with time for each server to rejoin before the next one stops.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  persistentVolumeClaimRetentionPolicy: { whenDeleted: {{ ternary "Retain" "Delete" .Values.keepData }}, whenScaled: Retain }
  selector: { matchLabels: {{ $selector }} }
  template:
    metadata:
      labels: {{ include "ringrift.labels" (list . "server") }}
    spec:
      {{- include "ringrift.place" (list . $servers) | nindent 6 }}
      serviceAccountName: {{ $name }}
      automountServiceAccountToken: {{ include "ringrift.serverRules" . | fromJson | empty | not }}
      priorityClassName: {{ $servers.priorityClassName | default (include "ringrift.clusterName" .) }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: {{ $selector }} } } }
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch, seccompProfile: { type: RuntimeDefault } }
      containers:
        - name: server
          {{- include "ringrift.image" . | nindent 10 }}
          args: [server]
          env:
            - { name: RINGRIFT_NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            {{- $own := dict "RINGRIFT_HEALTH_SERVER_HOST" "::" "RINGRIFT_API_TOKEN_FILE" "/run/secrets/ringrift/api-token" }}
            {{- $_ := set $own "RINGRIFT_PUBLIC_URL" ($servers.publicUrl | default (printf "%s://%s.%s.svc:8790" (include "ringrift.httpScheme" .) $name .Release.Namespace)) }}
            {{- $_ := set $own "RINGRIFT_RULES_FILE" (ternary "" "/etc/ringrift-rules/rules.yaml" (empty $servers.rules)) }}
            {{- $_ := set $own "RINGRIFT_JOB_LABELS" (.Values.agent.jobLabel | default "") }}
            {{- $_ := set $own "SERVICE_ACCOUNT_CAN_CORDON" $servers.drain }}
            {{- $_ := set $own "RINGRIFT_KUBERNETES_CONDITIONS" ($servers.nodeConditions | default "") }}
            {{- if include "ringrift.readToken" . | eq "viewer-token" }}
            {{- $_ := set $own "RINGRIFT_VIEWER_TOKEN_FILE" "/run/secrets/ringrift/viewer-token" }}
            {{- end }}
            {{- if $tlsSecret }}
            {{- $_ := set $own "RINGRIFT_TLS_CERT_FILE" "/run/secrets/ringrift-tls/tls.crt" }}
            {{- $_ := set $own "RINGRIFT_TLS_KEY_FILE" "/run/secrets/ringrift-tls/tls.key" }}
            {{- else if .Values.secure }}
            {{- $_ := set $own "RINGRIFT_TLS_CA_KEY_FILE" "/run/secrets/ringrift-tls/ca.key" }}
            {{- $_ := set $own "RINGRIFT_TLS_NAMES" (printf "%[1]s,%[1]s.%[2]s,%[1]s.%[2]s.svc,%[1]s.%[2]s.svc.cluster.local" $name .Release.Namespace) }}
            {{- end }}
            {{- include "ringrift.env" (list . $own) | trim | nindent 12 }}
            {{- with $etcd.endpoints }}
            - { name: RINGRIFT_ELECTOR, value: etcd }
            - { name: RINGRIFT_ETCD_ENDPOINTS, value: {{ quote . }} }
            {{- end }}
            {{- if $etcd.caSecret }}
            - { name: RINGRIFT_ETCD_CA_FILE, value: /run/secrets/ringrift-etcd/ca.crt }
            {{- end }}
            {{- if $etcd.clientCertSecret }}
            - { name: RINGRIFT_ETCD_CERT_FILE, value: /run/secrets/ringrift-etcd/tls.crt }
            - { name: RINGRIFT_ETCD_KEY_FILE, value: /run/secrets/ringrift-etcd/tls.key }
            {{- end }}
            {{- with $etcd.authSecret }}
            - { name: RINGRIFT_ETCD_USERNAME, valueFrom: { secretKeyRef: { name: {{ quote . }}, key: username } } }
            - { name: RINGRIFT_ETCD_PASSWORD_FILE, value: /run/secrets/ringrift-etcd/password }
            {{- end }}
            {{- with $servers.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports: [{ name: http, containerPort: 8790 }]
          # Not /readyz: the dashboard must stay reachable without a quorum, and an upgrade that restores quorum must not block on it.
          readinessProbe: { httpGet: { path: /livez, port: http{{ if .Values.secure }}, scheme: HTTPS{{ end }} }, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 5 }
          livenessProbe: { httpGet: { path: /livez, port: http{{ if .Values.secure }}, scheme: HTTPS{{ end }} }, periodSeconds: 20, timeoutSeconds: 10, failureThreshold: 6 }
          resources: {{ toJson $servers.resources }}
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /var/lib/ringrift }
            - { name: secret, mountPath: /run/secrets/ringrift, readOnly: true }
            {{- if .Values.secure }}
            - { name: ringrift-ca, mountPath: /etc/ringrift-ca, readOnly: true }
            - { name: ringrift-tls, mountPath: /run/secrets/ringrift-tls, readOnly: true }
            {{- end }}
            {{- if $hasEtcdFiles }}
            - { name: ringrift-etcd, mountPath: /run/secrets/ringrift-etcd, readOnly: true }
            {{- end }}
            {{- if $servers.rules }}
            - { name: rules, mountPath: /etc/ringrift-rules, readOnly: true }
            {{- end }}
            {{- with $servers.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - { name: secret, secret: { secretName: {{ include "ringrift.secret" . }}, defaultMode: 256 } }
        {{- if .Values.secure }}
        - { name: ringrift-ca, configMap: { name: {{ $name }}-ca } }
        - { name: ringrift-tls, secret: { secretName: {{ $tlsSecret | default (print $name "-ca") | quote }}, defaultMode: 256 } }
        {{- end }}
        {{- if $hasEtcdFiles }}
        - name: ringrift-etcd
          projected:
            defaultMode: 256
            sources:
              {{- with $etcd.caSecret }}
              - secret: { name: {{ quote . }}, items: [{ key: ca.crt, path: ca.crt }] }
              {{- end }}
              {{- with $etcd.clientCertSecret }}
              - secret: { name: {{ quote . }}, items: [{ key: tls.crt, path: tls.crt }, { key: tls.key, path: tls.key }] }
              {{- end }}
              {{- with $etcd.authSecret }}
              - secret: { name: {{ quote . }}, items: [{ key: password, path: password }] }
              {{- end }}
        {{- end }}
        {{- if $servers.rules }}
        - { name: rules, configMap: { name: {{ $name }}-rules } }
        {{- end }}
        {{- if not $servers.storage }}
        - { name: data, emptyDir: {} }
        {{- end }}
        {{- with $servers.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  {{- if $servers.storage }}
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        {{- if not (kindIs "invalid" $servers.storageClass) }}
        storageClassName: {{ quote $servers.storageClass }}
        {{- end }}
        resources: { requests: { storage: {{ $servers.storage }} } }
  {{- end }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "ringrift.metadata" (list . (print $name "-server") "server") | nindent 2 }}
spec:
  maxUnavailable: 1
  # A server that is not ready must not hold up the drain of its node.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: { matchLabels: {{ $selector }} }
{{- if $servers.rules }}
---
apiVersion: v1
kind: ConfigMap
metadata: {{- include "ringrift.metadata" (list . (print $name "-rules") "server") | nindent 2 }}
data:
  rules.yaml: {{ quote $servers.rules }}
{{- end }}
