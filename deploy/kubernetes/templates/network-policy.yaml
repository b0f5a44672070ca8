{{- $policy := .Values.networkPolicy | default dict }}
{{- if $policy.enabled }}
{{- if not (and $policy.nodeCidrs (kindIs "slice" $policy.nodeCidrs)) }}
{{- fail "networkPolicy.enabled requires a list of node address ranges, because agents use the host network. Add --set 'networkPolicy.nodeCidrs={CIDR}'." }}
{{- end }}
{{- $servers := include "ringrift.selector" (list . "server") }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "ringrift.metadata" (list . (print (include "ringrift.name" .) "-server") "server") | nindent 2 }}
spec:
  podSelector: { matchLabels: {{ $servers }} }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ protocol: TCP, port: 8790 }]
      from:
        - podSelector: { matchLabels: {{ $servers }} }
        # Most network plugins do not match host network pods by label, so agents are also allowed by address.
        - podSelector: { matchLabels: {{ include "ringrift.selector" (list . "agent") }} }
        {{- range $policy.nodeCidrs }}
        - ipBlock: { cidr: {{ quote . }} }
        {{- end }}
        {{- range $policy.from }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
