# Example Alertmanager configuration for RingRift Health. Replace the receivers; keep the grouping and inhibition rules.
# The alerts have the labels alertname (GpuLost), severity, cluster, node and, for a component, subject (gpu:0000:3b:00.0).
route:
  receiver: chat
  # Group nodes with the same fault, so that a switch failure sends one notification instead of hundreds.
  group_by: [cluster, alertname]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 12h
  routes:
    # Dead man's switches page you when these once-a-minute notifications stop. The first monitors Prometheus and the
    # second monitors the RingRift servers. Use a separate check for each, so that one cannot mask a failure of the other.
    - matchers: [alertname = RingriftWatchdog, severity = info]
      receiver: dead-mans-switch
      group_wait: 0s
      group_interval: 1m
      # Must be shorter than group_interval, or every other notification is skipped.
      repeat_interval: 50s
    - matchers: [alertname = RingriftWatchdog]
      receiver: dead-mans-switch-of-servers
      group_wait: 0s
      group_interval: 1m
      repeat_interval: 50s
    - matchers: [severity = critical]
      receiver: pager
      repeat_interval: 4h

inhibit_rules:
  # Component health is unknown while a node is unreachable, and a failed repair stands for its original fault.
  - source_matchers:
      [
        alertname =~ "NodeDown|NodeNotBack|NodeSendsNoReports|ProviderDown|RepairFailed|ServerDown",
        node != "",
      ]
    target_matchers:
      [
        alertname !~ "NodeDown|NodeNotBack|NodeSendsNoReports|ProviderDown|RepairFailed|ServerDown",
        node != "",
      ]
    equal: [cluster, node]
  # Alerts from the RingRift servers are more specific than Prometheus scrape failures.
  - source_matchers: [alertname =~ "NodesDownTogether|ManyNodesSilent"]
    target_matchers: [alertname = RingriftAgentDown]
    equal: [cluster]
  - source_matchers: [alertname =~ "ServerDown|RingriftServersDown"]
    target_matchers: [alertname = RingriftServerDown]
    equal: [cluster]

receivers:
  - name: chat
    slack_configs:
      - api_url_file: /etc/alertmanager/slack-url
        channel: "#gpu-cluster"
        send_resolved: true
        title: "{{ .Status | toUpper }} {{ .CommonLabels.severity }}: {{ .CommonLabels.alertname }} ({{ len .Alerts }})"
        text: '{{ range .Alerts }}{{ .Annotations.summary }} {{ .Annotations.runbook_url }}{{ "\n" }}{{ end }}'
  - name: pager
    pagerduty_configs:
      - routing_key_file: /etc/alertmanager/pagerduty-key
        description: "{{ (index .Alerts 0).Annotations.summary }}{{ if gt (len .Alerts) 1 }} ({{ len .Alerts }} alerts in total){{ end }}"
  - name: dead-mans-switch
    webhook_configs:
      - url: https://dead-mans-switch.example/your-id
        send_resolved: false
  - name: dead-mans-switch-of-servers
    webhook_configs:
      - url: https://dead-mans-switch.example/your-second-id
        send_resolved: false
