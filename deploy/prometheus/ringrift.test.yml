# promtool test rules ringrift.test.yml
rule_files: [ringrift.rules.yml]
evaluation_interval: 15s

tests:
  - name: While all is well, only the watchdog fires
    interval: 15s
    input_series:
      - { series: 'up{job="ringrift-servers", instance="s1"}', values: "1x40" }
      - { series: 'up{job="ringrift-servers", instance="s2"}', values: "1x40" }
      - { series: 'up{job="ringrift-agents", instance="gpu-1"}', values: "1x40" }
      - { series: 'ringrift_quorum_held{job="ringrift-servers", instance="s1"}', values: "1x40" }
    promql_expr_test:
      - {
          expr: "count by (alertname) (ALERTS)",
          eval_time: 10m,
          exp_samples: [{ labels: '{alertname="RingriftWatchdog"}', value: 1 }],
        }

  - name: One server that is down needs a person, but nobody at night
    interval: 15s
    input_series:
      - { series: 'up{job="ringrift-servers", instance="s1"}', values: "1x40" }
      - { series: 'up{job="ringrift-servers", instance="s2"}', values: "1x20 0x20" }
    alert_rule_test:
      - { alertname: RingriftServersDown, eval_time: 10m, exp_alerts: [] }
      - { alertname: RingriftServerDown, eval_time: 6m, exp_alerts: [] }
      - alertname: RingriftServerDown
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: warning, job: ringrift-servers, instance: s2 }
            exp_annotations:
              summary: RingRift server s2 is unreachable
              description: Monitoring continues as long as a majority of servers is available, or any one server with etcd. Check the server's host and network, then restart it. If it is permanently lost, start a new server and run `ringrift servers replace OLD NEW`.
              runbook_url: http://ringrift:8790/runbooks/server_down

  - name: All servers down is critical, also when Prometheus forgot them
    interval: 15s
    input_series:
      - { series: 'up{job="ringrift-servers", instance="s1"}', values: "0x10 _x40" }
    promql_expr_test:
      - {
          expr: 'ALERTS{alertname="RingriftServersDown", alertstate="firing"}',
          eval_time: 2m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="RingriftServersDown", alertstate="firing", severity="critical"}',
                value: 1,
              },
            ],
        }
      - {
          expr: 'ALERTS{alertname="RingriftServersDown", alertstate="firing"}',
          eval_time: 12m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="RingriftServersDown", alertstate="firing", severity="critical"}',
                value: 1,
              },
            ],
        }

  - name: Servers without a leader are critical, and one that has just lost sight of it is not
    interval: 15s
    input_series:
      - { series: 'ringrift_quorum_held{job="ringrift-servers", instance="s1"}', values: "1x20 0x20" }
      - { series: 'ringrift_quorum_held{job="ringrift-servers", instance="s2"}', values: "0x40" }
    promql_expr_test:
      - { expr: 'ALERTS{alertname="RingriftNoLeader"}', eval_time: 4m, exp_samples: [] }
      - {
          expr: 'ALERTS{alertname="RingriftNoLeader"}',
          eval_time: 8m,
          exp_samples:
            [
              {
                labels: 'ALERTS{alertname="RingriftNoLeader", alertstate="firing", job="ringrift-servers", severity="critical"}',
                value: 1,
              },
            ],
        }

  - name: An agent that is not read is named by its node
    interval: 15s
    input_series:
      - { series: 'up{job="ringrift-agents", instance="gpu-1"}', values: "0x40" }
    promql_expr_test:
      - {
          expr: 'count by (node, severity) (ALERTS{alertname="RingriftAgentDown", alertstate="firing"})',
          eval_time: 8m,
          exp_samples: [{ labels: '{node="gpu-1", severity="warning"}', value: 1 }],
        }

  - name: Values that servers and agents both tell are added up once
    interval: 15s
    input_series:
      - { series: 'ringrift_gpus{job="ringrift-servers", instance="s1", node="a"}', values: "8x10" }
      - { series: 'ringrift_gpus{job="ringrift-servers", instance="s2", node="a"}', values: "8x10" }
      - { series: 'ringrift_gpus{job="ringrift-agents", instance="a", node="a"}', values: "8x10" }
      - { series: 'ringrift_gpus{job="ringrift-servers", instance="s1", node="b"}', values: "4x10" }
      - {
          series: 'ringrift_gpu_utilization_ratio{job="ringrift-servers", instance="s1", node="a", gpu="0", uuid="u0"}',
          values: "0.5x10",
        }
      - {
          series: 'ringrift_gpu_utilization_ratio{job="ringrift-servers", instance="s1", node="a", gpu="1", uuid="u1"}',
          values: "1x10",
        }
    promql_expr_test:
      - {
          expr: "cluster:ringrift_gpus:sum",
          eval_time: 2m,
          exp_samples: [{ labels: "cluster:ringrift_gpus:sum", value: 12 }],
        }
      - {
          expr: "node:ringrift_gpu_utilization_ratio:avg",
          eval_time: 2m,
          exp_samples: [{ labels: 'node:ringrift_gpu_utilization_ratio:avg{node="a"}', value: 0.75 }],
        }
