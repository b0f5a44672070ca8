{{- $name := include "ringrift.name" . }}
{{- $agent := .Values.agent }}
{{- $maintenance := include "ringrift.maintenance" . | fromJson }}
{{- $token := include "ringrift.readToken" . }}
{{- /* Over TLS, the CLI derives a token from the agent key, so only scraped agents need one. */}}
{{- if and .Values.secure (not .Values.serviceMonitor.scrapeAgents) }}{{ $token = "" }}{{ end }}
apiVersion: apps/v1
kind: DaemonSet
metadata: {{- include "ringrift.metadata" (list . (print $name "-agent") "agent") | nindent 2 }}
spec:
  selector: { matchLabels: {{ include "ringrift.selector" (list . "agent") }} }
  updateStrategy: { rollingUpdate: { maxUnavailable: {{ $agent.maxUnavailable }} } }
  template:
    metadata:
      labels: {{ include "ringrift.labels" (list . "agent") }}
      {{- if $maintenance }}
      annotations: { kubectl.kubernetes.io/default-container: agent }
      {{- end }}
    spec:
      {{- include "ringrift.place" (list . $agent) | nindent 6 }}
      {{- include "ringrift.realNodes" . | nindent 6 }}
      serviceAccountName: {{ $name }}-agent
      priorityClassName: {{ $agent.priorityClassName | default (include "ringrift.clusterName" .) }}
      {{- with $agent.runtimeClassName }}
      runtimeClassName: {{ . }}
      {{- end }}
      # Otherwise the agent would check the processes and the network of its own pod.
      hostPID: true
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      containers:
        - name: agent
          {{- include "ringrift.image" . | nindent 10 }}
          args: [agent]
          env:
            # Nodes are drained by this name.
            - { name: RINGRIFT_NODE_ID, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            {{- $own := dict "RINGRIFT_HOST_ROOT" "/host" "RINGRIFT_JOB_LABELS" $agent.jobLabel }}
            {{- $_ := set $own "RINGRIFT_EXPECTED_GPUS" (ternary "" $agent.expectedGpus (kindIs "invalid" $agent.expectedGpus)) }}
            {{- with $token }}
            {{- $_ := set $own (ternary "RINGRIFT_API_TOKEN_FILE" "RINGRIFT_VIEWER_TOKEN_FILE" (eq . "api-token")) (print "/run/secrets/ringrift/" .) }}
            {{- end }}
            {{- if and .Values.secure .Values.serviceMonitor.scrapeAgents }}
            {{- $_ := set $own "RINGRIFT_AGENT_TLS_CERT_FILE" "/run/secrets/ringrift/tls.crt" }}
            {{- $_ := set $own "RINGRIFT_AGENT_TLS_KEY_FILE" "/run/secrets/ringrift/tls.key" }}
            {{- end }}
            {{- if .Values.serviceMonitor.scrapeAgents }}{{ $_ := set $own "RINGRIFT_AGENT_HOST" "::" }}{{ end }}
            {{- /* Without a runtime class, a node whose default runtime is NVIDIA's would start no agent while its driver is broken. */}}
            {{- $_ := set $own "NVIDIA_VISIBLE_DEVICES" (ternary "" "all" (empty $agent.runtimeClassName)) }}
            {{- if $maintenance.config }}{{ $_ := set $own "RINGRIFT_MAINTENANCE_FILE" "/etc/ringrift-maintenance/maintenance.yaml" }}{{ end }}
            {{- include "ringrift.env" (list . $own) | trim | nindent 12 }}
            {{- with $agent.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          # By default, the agent listens on loopback, so only the kubelet and local processes can reach it.
          {{- $port := .Values.settings.RINGRIFT_AGENT_PORT | default 8791 | int }}
          readinessProbe: { httpGet: { host: 127.0.0.1, path: /readyz, port: {{ $port }} }, periodSeconds: 3, timeoutSeconds: 3, failureThreshold: 5 }
          livenessProbe: { httpGet: { host: 127.0.0.1, path: /livez, port: {{ $port }} }, periodSeconds: 30, timeoutSeconds: 15, failureThreshold: 10 }
          resources: {{ toJson $agent.resources }}
          # Required to read the kernel log, GPUs, drives and the environment of training processes.
          securityContext: { privileged: true, runAsUser: 0, runAsGroup: 0, readOnlyRootFilesystem: true }
          volumeMounts:
            {{- include "ringrift.agentMounts" . | trim | nindent 12 }}
        {{- if $maintenance }}
        # Runs the node's tools outside the agent's memory limit, and stops them cleanly if the agent is killed.
        - name: maintenance
          {{- include "ringrift.image" . | nindent 10 }}
          args: [maintenance-worker, --listen, /run/ringrift-maintenance/worker.sock]
          env:
            - { name: RINGRIFT_NODE_ID, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }
            {{- include "ringrift.env" (list . $own) | trim | nindent 12 }}
            {{- with $agent.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          startupProbe: { exec: { command: [test, -S, /run/ringrift-maintenance/worker.sock] }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150 }
          resources: {{ toJson $maintenance.resources }}
          securityContext: { privileged: true, runAsUser: 0, runAsGroup: 0 }
          volumeMounts:
            {{- include "ringrift.agentMounts" . | trim | nindent 12 }}
        {{- end }}
      volumes:
        - { name: host, hostPath: { path: / } }
        - { name: runs, hostPath: { path: /run/ringrift, type: DirectoryOrCreate } }
        - { name: state, hostPath: { path: /var/lib/ringrift, type: DirectoryOrCreate } }
        - name: secret
          secret:
            secretName: {{ include "ringrift.agentSecret" . }}
            defaultMode: 256
            {{- if not (or .Values.secure (eq $token "api-token")) }}
            items: [{ key: mesh.keys, path: mesh.keys }{{ with $token }}, { key: {{ . }}, path: {{ . }} }{{ end }}]
            {{- end }}
        {{- if .Values.secure }}
        - { name: ringrift-ca, configMap: { name: {{ $name }}-ca } }
        {{- end }}
        {{- if $maintenance }}
        - { name: ringrift-worker, emptyDir: { medium: Memory } }
        {{- end }}
        {{- if $maintenance.config }}
        - { name: ringrift-maintenance, configMap: { name: {{ $name }}-maintenance } }
        {{- end }}
        {{- with $agent.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}

{{- /* The sidecar needs the Secret too, to mask its values in support bundles. */}}
{{- define "ringrift.agentMounts" }}
- { name: host, mountPath: /host, readOnly: true, mountPropagation: HostToContainer }
- { name: runs, mountPath: /host/run/ringrift }
- { name: state, mountPath: /var/lib/ringrift }
- { name: secret, mountPath: /run/secrets/ringrift, readOnly: true }
{{- if .Values.secure }}
- { name: ringrift-ca, mountPath: /etc/ringrift-ca, readOnly: true }
{{- end }}
{{- with include "ringrift.maintenance" . | fromJson }}
- { name: ringrift-worker, mountPath: /run/ringrift-maintenance }
{{- if .config }}
- { name: ringrift-maintenance, mountPath: /etc/ringrift-maintenance, readOnly: true }
{{- end }}
{{- end }}
{{- with .Values.agent.extraVolumeMounts }}{{ toYaml . | nindent 0 }}{{ end }}
{{- end }}
