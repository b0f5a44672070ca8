# promtool test rules ringrift-faults.test.yml
rule_files: [ringrift-faults.rules.yml]
evaluation_interval: 15s

tests:
  - name: A lost GPU is one alert, although a server and the agent both tell of it
    interval: 15s
    input_series:
      - { series: 'ringrift_gpus{job="ringrift-servers", instance="s1", node="gpu-1"}', values: "8x10 7x10" }
      - {
          series: 'ringrift_gpus{job="ringrift-agents", instance="gpu-1", node="gpu-1"}',
          values: "8x10 7x10",
        }
      - {
          series: 'ringrift_gpus_expected{job="ringrift-servers", instance="s1", node="gpu-1"}',
          values: "8x20",
        }
    alert_rule_test:
      - { alertname: GpuLost, eval_time: 2m, exp_alerts: [] }
      - alertname: GpuLost
        eval_time: 4m
        exp_alerts:
          - exp_labels: { severity: critical, node: gpu-1 }
            exp_annotations:
              summary: "GPU lost: gpu-1"
              description: "The GPU is not responding. It fell off the bus, or nvidia-smi no longer lists it. Recommended action: Drain the node, then reboot it. If the GPU is still missing, have it inspected. If it was removed intentionally, run `ringrift accept NODE`."
              runbook_url: http://ringrift:8790/runbooks/gpu_lost

  - name: Each kind of fault fires for what it is about
    interval: 15s
    input_series:
      - { series: 'ringrift_gpu_row_remap_failure{job="j", node="a", gpu="3", uuid="u"}', values: "1x80" }
      - {
          series: 'ringrift_gpu_ecc_errors_total{job="j", node="a", gpu="3", uuid="u", kind="uncorrected", scope="volatile", location="dram"}',
          values: "2x80",
        }
      - {
          series: 'ringrift_gpu_temperature_slowdown_margin_celsius{job="j", node="a", gpu="3", uuid="u"}',
          values: "0x80",
        }
      - { series: 'ringrift_gpu_pcie_link_generation{job="j", node="a", gpu="3", uuid="u"}', values: "1x80" }
      - {
          series: 'ringrift_gpu_pcie_link_generation_max{job="j", node="a", gpu="3", uuid="u"}',
          values: "5x80",
        }
      - { series: 'ringrift_gpu_utilization_ratio{job="j", node="a", gpu="3", uuid="u"}', values: "0.9x80" }
      - {
          series: 'ringrift_filesystem_size_bytes{job="j", node="a", device="/dev/sda", mount="/scratch"}',
          values: "1e12x80",
        }
      - {
          series: 'ringrift_filesystem_available_bytes{job="j", node="a", device="/dev/sda", mount="/scratch"}',
          values: "1e9x80",
        }
      - { series: 'ringrift_load_average{job="j", node="a", minutes="15"}', values: "41x80" }
      - { series: 'ringrift_cpu_cores{job="j", node="a"}', values: "4x80" }
      - {
          series: 'ringrift_kernel_log_faults_total{job="j", node="a", kind="oom_kill"}',
          values: "0x30 1x50",
        }
      - {
          series: 'ringrift_daemon_state{job="j", node="a", daemon="trainer", state="stuck"}',
          values: "1x80",
        }
    promql_expr_test:
      - expr: 'count by (alertname, severity, gpu, mount, daemon) (ALERTS{alertstate="firing", node="a"})'
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="GpuBroken", severity="critical", gpu="3"}', value: 1 }
          - { labels: '{alertname="GpuMemoryErrors", severity="critical", gpu="3"}', value: 1 }
          - { labels: '{alertname="GpuOverheating", severity="critical", gpu="3"}', value: 1 }
          - { labels: '{alertname="GpuPcieSlow", severity="warning", gpu="3"}', value: 1 }
          - { labels: '{alertname="DiskFull", severity="critical", mount="/scratch"}', value: 1 }
          - { labels: '{alertname="Overloaded", severity="warning"}', value: 1 }
          - { labels: '{alertname="OutOfMemory", severity="warning"}', value: 1 }
          - { labels: '{alertname="DaemonStuck", severity="warning", daemon="trainer"}', value: 1 }

  - name: An idle GPU with a slow link, a large disk with 2 % left and a busy node are no faults
    interval: 15s
    input_series:
      - { series: 'ringrift_gpu_pcie_link_generation{job="j", node="a", gpu="3", uuid="u"}', values: "1x80" }
      - {
          series: 'ringrift_gpu_pcie_link_generation_max{job="j", node="a", gpu="3", uuid="u"}',
          values: "5x80",
        }
      - { series: 'ringrift_gpu_utilization_ratio{job="j", node="a", gpu="3", uuid="u"}', values: "0x80" }
      - {
          series: 'ringrift_filesystem_size_bytes{job="j", node="a", device="/dev/sda", mount="/scratch"}',
          values: "1e13x80",
        }
      - {
          series: 'ringrift_filesystem_available_bytes{job="j", node="a", device="/dev/sda", mount="/scratch"}',
          values: "2e11x80",
        }
      - { series: 'ringrift_load_average{job="j", node="a", minutes="15"}', values: "39x80" }
      - { series: 'ringrift_cpu_cores{job="j", node="a"}', values: "4x80" }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 15m, exp_samples: [] }

  - name: A node is down when no server hears it for two minutes. A restart of its agent is no alert, and neither is a server that is down
    interval: 15s
    input_series:
      - {
          series: 'ringrift_node_up{job="ringrift-servers", instance="s1", node="a", role="agent"}',
          values: "1x10 0x40",
        }
      - {
          series: 'ringrift_node_up{job="ringrift-servers", instance="s2", node="a", role="agent"}',
          values: "1x10 0x40",
        }
      - {
          series: 'ringrift_node_up{job="ringrift-servers", instance="s1", node="b", role="agent"}',
          values: "1x10 0x4 1x40",
        }
      - {
          series: 'ringrift_node_up{job="ringrift-servers", instance="s1", node="s3", role="server"}',
          values: "0x50",
        }
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          [
            {
              labels: 'ALERTS{alertname="NodeDown", alertstate="firing", node="a", severity="critical"}',
              value: 1,
            },
          ]

  - name: A job that stands still, and one whose loss is no number, are one alert each, although every server tells of them
    interval: 15s
    input_series:
      - { series: 'ringrift_job_stuck{job="s", instance="s1", kind="slurm", id="7"}', values: "1x20" }
      - { series: 'ringrift_job_stuck{job="s", instance="s2", kind="slurm", id="7"}', values: "1x20" }
      - { series: 'ringrift_job_stuck{job="s", instance="s1", kind="slurm", id="8"}', values: "0x20" }
      - { series: 'ringrift_job_stuck{job="s", instance="s1", kind="user", id="ada"}', values: "1x20" }
      - { series: 'ringrift_job_unallocated{job="s", instance="s1", kind="user", id="ada"}', values: "1x20" }
      - { series: 'ringrift_job_loss{job="s", instance="s1", kind="slurm", id="7"}', values: "2x20" }
      - {
          series: 'ringrift_job_loss{job="s", instance="s1", kind="slurm", id="8"}',
          values: "NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN",
        }
    promql_expr_test:
      - expr: 'count by (alertname, id) (ALERTS{alertstate="firing"})'
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="JobStuck", id="7"}', value: 1 }
          - { labels: '{alertname="LossInvalid", id="8"}', value: 1 }
