import type { NodeState } from "@ringrift/protocol";
import type { Dashboard } from "./dashboard.ts";
import { stateQuery, stateWords } from "./state-query.ts";

export const nodeStateWords: Readonly<Record<NodeState, readonly [text: string, color: string]>> = {
  healthy: ["healthy", "green"],
  degraded: ["degraded", "yellow"],
  unhealthy: ["unhealthy", "orange"],
  evicted: ["unhealthy", "red"],
  offline: ["offline", "dark-red"],
  provider_down: ["provider down", "purple"],
  retired: ["retired", "gray"],
  unknown: ["unknown", "blue"],
};

const servers = 'job="ringrift-servers"';
const agents = `${servers}, role="agent"`;

export const clusterDashboard: Dashboard = {
  name: "cluster",
  title: "cluster",
  variables: {},
  panels: [
    {
      title: "Critical alerts",
      description: "Alerts that need immediate attention. List them with `ringrift alerts`.",
      type: "stat",
      queries: [{ expr: `max(ringrift_alerts{${servers}, severity="critical"})`, legend: "critical" }],
      redFrom: 1,
      width: 4,
    },
    {
      title: "Nodes up",
      description: "Reachable nodes and total nodes in service.",
      type: "stat",
      queries: [
        { expr: `sum(max by (node) (ringrift_node_up{${agents}}))`, legend: "up" },
        { expr: `count(max by (node) (ringrift_node_up{${agents}}))`, legend: "total" },
      ],
      width: 5,
    },
    {
      title: "Missing GPUs",
      description: "Expected GPUs that nvidia-smi does not list. Excludes unreachable nodes.",
      type: "stat",
      queries: [
        {
          expr: "sum(max by (node) (ringrift_gpus_expected)) - sum(max by (node) (ringrift_gpus))",
          legend: "missing",
        },
      ],
      redFrom: 1,
      width: 4,
    },
    {
      title: "Training gate",
      description: "Whether the pipeline allows training. Run `ringrift pipeline` to see why it is paused.",
      type: "stat",
      queries: [{ expr: `max(ringrift_pipeline_paused{${servers}})`, legend: "training" }],
      words: { 0: ["runs", "green"], 1: ["paused", "red"] },
      width: 4,
    },
    {
      title: "Health-servers",
      description: "Without a leader, cluster state is not updated and no notifications are sent.",
      type: "stat",
      queries: [{ expr: `max(ringrift_quorum_held{${servers}})`, legend: "leader" }],
      words: { 0: ["no leader", "red"], 1: ["leader elected", "green"] },
      width: 4,
    },
    {
      title: "Health score",
      description: "Cluster health score, from 0 to 100.",
      type: "stat",
      queries: [{ expr: `min(ringrift_health_score{${servers}})`, legend: "score" }],
      width: 3,
    },
    {
      title: "Node and server states",
      description: "Health only. A scheduler can still start jobs on an unhealthy node until it is drained.",
      type: "state-timeline",
      queries: [
        {
          expr: stateQuery("node", `ringrift_node_state{${servers}`, Object.keys(nodeStateWords)),
          legend: "{{node}}",
        },
      ],
      words: stateWords(nodeStateWords),
      width: 24,
    },
    {
      title: "GPU utilization by node",
      description: "Average across the node's GPUs. A node far below its peers may be a straggler.",
      type: "timeseries",
      queries: [{ expr: "avg by (node) (ringrift_gpu_utilization_ratio)", legend: "{{node}}" }],
      unit: "percentunit",
      max: 1,
      width: 12,
    },
    {
      title: "Maximum GPU temperature by node",
      description: "Core temperature of the hottest GPU.",
      type: "timeseries",
      queries: [{ expr: "max by (node) (ringrift_gpu_temperature_celsius)", legend: "{{node}}" }],
      unit: "celsius",
      width: 12,
    },
    {
      title: "GPU power",
      description: "Total power draw of all GPUs.",
      type: "timeseries",
      queries: [{ expr: "sum(max by (node, gpu) (ringrift_gpu_power_watts))", legend: "all GPUs" }],
      unit: "watt",
      width: 12,
    },
    {
      title: "Open alerts",
      description: "Excludes acknowledged, silenced and inhibited alerts.",
      type: "timeseries",
      queries: [{ expr: `max by (severity) (ringrift_alerts{${servers}})`, legend: "{{severity}}" }],
      width: 12,
    },
    {
      title: "Nodes",
      description: "Current values. Click a column header to sort.",
      type: "table",
      queries: [
        { expr: "max by (node) (ringrift_gpus)", legend: "GPUs" },
        { expr: "max by (node) (ringrift_gpus_expected)", legend: "GPUs expected" },
        { expr: "max by (node) (ringrift_gpu_temperature_celsius)", legend: "Hottest GPU (°C)" },
        {
          expr: `min by (node) (ringrift_node_report_age_seconds{${servers}}) and on (node) ringrift_node_up{${agents}}`,
          legend: "Last report (s)",
        },
      ],
      width: 24,
    },
  ],
};
