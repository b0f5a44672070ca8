import type { NodeState } from "@ringrift/protocol";
import type { Dashboard } from "./dashboard.ts";
import { stateQuery, stateWords } from "./state-query.ts";

export const nodeStateWords: Readonly<Record<NodeState, readonly [text: string, color: string]>> = {
  healthy: ["healthy", "green"],
  degraded: ["degraded", "yellow"],
  unhealthy: ["unhealthy", "orange"],
  evicted: ["unhealthy", "red"],
  offline: ["offline", "dark-red"],
  provider_down: ["provider is down", "purple"],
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
      description: "Alerts that need a person now. `ringrift alerts` lists them.",
      type: "stat",
      queries: [{ expr: `max(ringrift_alerts{${servers}, severity="critical"})`, legend: "critical" }],
      redFrom: 1,
      width: 4,
    },
    {
      title: "Nodes that answer",
      description: "Nodes that the servers hear, and all that are in use.",
      type: "stat",
      queries: [
        { expr: `sum(max by (node) (ringrift_node_up{${agents}}))`, legend: "answer" },
        { expr: `count(max by (node) (ringrift_node_up{${agents}}))`, legend: "in use" },
      ],
      width: 5,
    },
    {
      title: "GPUs that are missing",
      description:
        "GPUs that a node should have and nvidia-smi does not list. Nodes that do not answer are not counted.",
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
      title: "Training",
      description: "Whether the pipeline lets training run. `ringrift pipeline` says why not.",
      type: "stat",
      queries: [{ expr: `max(ringrift_pipeline_paused{${servers}})`, legend: "training" }],
      words: { 0: ["runs", "green"], 1: ["is paused", "red"] },
      width: 4,
    },
    {
      title: "Health-servers",
      description: "Without a leader, nothing new is decided and no alert is sent.",
      type: "stat",
      queries: [{ expr: `max(ringrift_quorum_held{${servers}})`, legend: "leader" }],
      words: { 0: ["no leader", "red"], 1: ["have a leader", "green"] },
      width: 4,
    },
    {
      title: "Score",
      description: "The health of the cluster from 0 to 100.",
      type: "stat",
      queries: [{ expr: `min(ringrift_health_score{${servers}})`, legend: "score" }],
      width: 3,
    },
    {
      title: "State of each node and server",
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
      title: "GPU load of each node",
      description: "Average of the node's GPUs. One node far below the others may hold up the job.",
      type: "timeseries",
      queries: [{ expr: "avg by (node) (ringrift_gpu_utilization_ratio)", legend: "{{node}}" }],
      unit: "percentunit",
      max: 1,
      width: 12,
    },
    {
      title: "Hottest GPU of each node",
      description: "The temperature of its chip.",
      type: "timeseries",
      queries: [{ expr: "max by (node) (ringrift_gpu_temperature_celsius)", legend: "{{node}}" }],
      unit: "celsius",
      width: 12,
    },
    {
      title: "GPU power",
      description: "What all GPUs draw together.",
      type: "timeseries",
      queries: [{ expr: "sum(max by (node, gpu) (ringrift_gpu_power_watts))", legend: "all GPUs" }],
      unit: "watt",
      width: 12,
    },
    {
      title: "Open alerts",
      description: "Without those that are acknowledged, silenced, or follow from another one.",
      type: "timeseries",
      queries: [{ expr: `max by (severity) (ringrift_alerts{${servers}})`, legend: "{{severity}}" }],
      width: 12,
    },
    {
      title: "Nodes",
      description: "As they are now. Click a heading to sort.",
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
