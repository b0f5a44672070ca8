# Always load this file. It alerts when RingRift Health itself is down, and defines recording rules for long-range dashboards.
# Replace http://ringrift:8790 with the address of one of your servers, which host the runbooks.
groups:
  - name: ringrift-itself
    rules:
      # Always firing. Route it to a dead man's switch to detect failures of Prometheus, Alertmanager or the network.
      - alert: RingriftWatchdog
        expr: vector(1)
        labels: { severity: info }
        annotations:
          summary: The alerting pipeline is working
          description: This alert is always firing. If it stops arriving, alert delivery is broken.
          runbook_url: http://ringrift:8790/runbooks
      - alert: RingriftServersDown
        expr: absent(up{job="ringrift-servers"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: All RingRift servers are unreachable
          description: The cluster is not being monitored. Training is not affected. Check the server hosts and network, then restart the servers.
          runbook_url: http://ringrift:8790/runbooks/server_down
      - alert: RingriftServerDown
        expr: up{job="ringrift-servers"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "RingRift server {{ $labels.instance }} is unreachable"
          description: Monitoring continues as long as a majority of servers is available, or any one server with etcd. Check the server's host and network, then restart it. If it is permanently lost, start a new server and run `ringrift servers replace OLD NEW`.
          runbook_url: http://ringrift:8790/runbooks/server_down
      - alert: RingriftNoLeader
        expr: max without (instance) (ringrift_quorum_held{job="ringrift-servers"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The RingRift servers have no leader
          description: Cluster state is not being updated, and no server sends alerts. Run `ringrift leader`, which shows the cause and the fix. With etcd, restore etcd or the servers' access to it. With the built-in election, a majority of servers must be running and able to reach each other; if half or more are permanently lost, see `ringrift manual high-availability`.
          runbook_url: http://ringrift:8790/runbooks/no_leader
      - alert: RingriftAgentDown
        expr: label_replace(up{job="ringrift-agents"} == 0, "node", "$1", "instance", "(.*)")
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.node }}"
          description: The node or its agent is down, or a firewall is blocking the agent's port. Run ringrift node {{ $labels.node }} to see its last known state.
          runbook_url: http://ringrift:8790/runbooks/node_down

  # Servers and agents expose the same node metrics, so series are deduplicated before aggregation.
  - name: ringrift-totals
    rules:
      - record: cluster:ringrift_nodes_up:sum
        expr: sum without (node) (max without (job, instance) (ringrift_node_up{job="ringrift-servers", role="agent"}))
      - record: cluster:ringrift_gpus:sum
        expr: sum without (node) (max without (job, instance) (ringrift_gpus))
      - record: cluster:ringrift_gpus_expected:sum
        expr: sum without (node) (max without (job, instance) (ringrift_gpus_expected))
      - record: cluster:ringrift_gpu_power_watts:sum
        expr: sum without (node, gpu, uuid) (max without (job, instance) (ringrift_gpu_power_watts))
      - record: cluster:ringrift_gpu_utilization_ratio:avg
        expr: avg without (node, gpu, uuid) (max without (job, instance) (ringrift_gpu_utilization_ratio))
      - record: node:ringrift_gpu_utilization_ratio:avg
        expr: avg without (gpu, uuid) (max without (job, instance) (ringrift_gpu_utilization_ratio))
