# Example Prometheus configuration for servers at 10.0.0.1 to 10.0.0.3. Replace the addresses and the cluster name.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  # Added to every alert, so that several clusters can share one Alertmanager.
  external_labels: { cluster: main }

rule_files:
  - ringrift.rules.yml
  # Enable only if your servers do not send alerts directly to Alertmanager:
  # - ringrift-faults.rules.yml

alerting:
  alertmanagers:
    - static_configs: [{ targets: ["127.0.0.1:9093"] }]

# Rules and dashboards depend on the first two job names.
scrape_configs:
  # Each server's view of the cluster, excluding agent metrics.
  - job_name: ringrift-servers
    params: { nodes: ["no"] }
    static_configs:
      - targets: ["10.0.0.1:8790", "10.0.0.2:8790", "10.0.0.3:8790"]

  # Agent metrics, scraped through one server. Use this job when agents listen only on loopback (the default).
  # Omit it if the next job reaches every agent, which greatly reduces server load in a large cluster.
  - job_name: ringrift-nodes
    static_configs:
      - targets: ["10.0.0.1:8790"]

  # Agent metrics, scraped directly. The servers provide service discovery.
  - job_name: ringrift-agents
    http_sd_configs:
      - url: http://10.0.0.1:8790/v1/http_sd
      - url: http://10.0.0.2:8790/v1/http_sd
      - url: http://10.0.0.3:8790/v1/http_sd
    # Without http_sd, list the agents statically:
    # static_configs:
    #   - targets: ['10.0.1.1:8791']
    relabel_configs:
      - source_labels: [__meta_ringrift_node]
        regex: (.+)
        target_label: instance
