{{- /* `helm template` and Argo CD see no cluster. kubectl would apply a hook as an ordinary object, and Argo CD would wait for it on every dead node. */}}
{{- if and (not .Values.keepData) (lookup "v1" "Namespace" "" "kube-system") }}
{{- $name := include "ringrift.name" . }}
{{- $hook := dict "helm.sh/hook" "post-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded,hook-failed" }}
# The hook deletes nothing while this exists. That protects an installation from a hook that an interrupted uninstall left
# behind, or that was applied from the output of `--dry-run=server`.
apiVersion: v1
kind: ConfigMap
metadata: {{- include "ringrift.metadata" (list . (print $name "-installed") "removal") | nindent 2 }}
data: { installed: "true" }
---
# Runs after `helm uninstall` to remove agent data from the nodes.
apiVersion: apps/v1
kind: DaemonSet
metadata: {{- include "ringrift.metadata" (list . (print $name "-removal") "removal") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "0") $hook | toJson }}
spec:
  selector: { matchLabels: {{ include "ringrift.selector" (list . "removal") }} }
  template:
    metadata:
      labels: {{ include "ringrift.labels" (list . "removal") }}
    spec:
      {{- include "ringrift.place" (list . (dict "tolerations" (list (dict "operator" "Exists")))) | nindent 6 }}
      {{- include "ringrift.realNodes" . | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      containers:
        - name: removal
          {{- include "ringrift.image" . | nindent 10 }}
          # Repeats because agents save their state during shutdown. Nodes set up with `ringrift up` keep their files.
          command:
            - sh
            - -c
            - |
              trap "exit 0" TERM
              while :; do
                if [ ! -e /node/release/installed ] && [ ! -e /node/etc/ringrift ]; then
                  rm -rf "/node/lib/ringrift/node-agent/$NODE" /node/lib/ringrift/node-agent/learnt-servers.json* /node/run/ringrift/runs
                  rm -rf /node/lib/ringrift/evidence /node/run/ringrift/validation
                  rmdir /node/lib/ringrift/node-agent /node/lib/ringrift /node/run/ringrift 2>/dev/null
                fi
                sleep 1 & wait
              done
          env: [{ name: NODE, valueFrom: { fieldRef: { fieldPath: spec.nodeName } } }]
          securityContext: { privileged: true, runAsUser: 0, readOnlyRootFilesystem: true }
          volumeMounts:
            - { name: release, mountPath: /node/release, readOnly: true }
            - { name: etc, mountPath: /node/etc, readOnly: true }
            - { name: lib, mountPath: /node/lib, mountPropagation: HostToContainer }
            - { name: run, mountPath: /node/run, mountPropagation: HostToContainer }
      volumes:
        - { name: release, configMap: { name: {{ $name }}-installed, optional: true } }
        - { name: etc, hostPath: { path: /etc } }
        - { name: lib, hostPath: { path: /var/lib } }
        - { name: run, hostPath: { path: /run } }
---
# Helm waits for a Job, and not for a DaemonSet.
apiVersion: batch/v1
kind: Job
metadata: {{- include "ringrift.metadata" (list . (print $name "-removal") "removal-time") | nindent 2 }}
  annotations: {{ merge (dict "helm.sh/hook-weight" "1") $hook | toJson }}
spec:
  activeDeadlineSeconds: 90
  template:
    metadata:
      labels: {{ include "ringrift.labels" (list . "removal-time") }}
    spec:
      {{- include "ringrift.place" (list . (dict "tolerations" (list (dict "operator" "Exists")))) | nindent 6 }}
      restartPolicy: Never
      automountServiceAccountToken: false
      containers:
        - name: wait
          {{- include "ringrift.image" . | nindent 10 }}
          command: [sleep, "15"]
{{- end }}
