# Load this file always. It tells when RingRift Health itself cannot tell you anything, and adds up what dashboards show over months.
# Replace http://ringrift:8790 by the address of one of your servers: that is where the runbooks are.
groups:
  - name: ringrift-itself
    rules:
      # Always fires. Send it to a service that calls you when it stops coming: then Prometheus, Alertmanager or the network is broken.
      - alert: RingriftWatchdog
        expr: vector(1)
        labels: { severity: info }
        annotations:
          summary: Alerts can reach you
          description: This alert always fires. If it stops, no alert reaches you.
          runbook_url: http://ringrift:8790/runbooks
      - alert: RingriftServersDown
        expr: absent(up{job="ringrift-servers"} == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: No health-server answers
          description: Nobody watches the cluster now. Training goes on. Check the hosts of the servers and their network, then start the servers again.
          runbook_url: http://ringrift:8790/runbooks/server_down
      - alert: RingriftServerDown
        expr: up{job="ringrift-servers"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Health-server {{ $labels.instance }} does not answer"
          description: The others go on while more than half of them are left. Check its host and network, then start it again. If it is gone for good, start a new server and run `ringrift servers replace OLD NEW`.
          runbook_url: http://ringrift:8790/runbooks/server_down
      - alert: RingriftNoLeader
        expr: max without (instance) (ringrift_quorum_held{job="ringrift-servers"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The health-servers have no leader
          description: Nothing new is decided, and no server sends alerts. Start the servers that are down. More than half of them must run and reach one another. If half of them or more are gone for good, run `ringrift servers reset` on one that is left.
          runbook_url: http://ringrift:8790/runbooks/no_leader
      - alert: RingriftAgentDown
        expr: label_replace(up{job="ringrift-agents"} == 0, "node", "$1", "instance", "(.*)")
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Prometheus cannot read the metrics of {{ $labels.node }}"
          description: The node or its agent is down, or a firewall keeps Prometheus from the agent's port. Run ringrift node {{ $labels.node }} to see what the servers know.
          runbook_url: http://ringrift:8790/runbooks/node_down

  # Servers and agents tell the same values of a node, so each is taken once before anything is added up.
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
