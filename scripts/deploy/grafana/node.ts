import type { DaemonState } from "@ringrift/protocol/internal";
import { nodeStateWords } from "./cluster.ts";
import type { Dashboard } from "./dashboard.ts";
import { stateQuery, stateWords } from "./state-query.ts";

const daemonStateWords: Readonly<Record<DaemonState, readonly [text: string, color: string]>> = {
  initializing: ["new", "blue"],
  starting: ["starts", "blue"],
  running: ["runs", "green"],
  stopping: ["stops", "gray"],
  stopped: ["stopped", "gray"],
  completed: ["completed", "green"],
  failed: ["failed", "red"],
  restarting: ["restarts", "yellow"],
  degraded: ["crash loop", "red"],
  start_refused: ["failed to start", "red"],
  stuck: ["stuck", "dark-red"],
};

const here = 'node=~"$node"';

export const nodeDashboard: Dashboard = {
  name: "node",
  title: "node",
  variables: { node: "label_values(ringrift_memory_total_bytes, node)" },
  panels: [
    {
      title: "State",
      description: "Health only. A scheduler can still start jobs on an unhealthy node until it is drained.",
      type: "state-timeline",
      queries: [
        {
          expr: stateQuery(
            "node",
            `ringrift_node_state{job="ringrift-servers", ${here}`,
            Object.keys(nodeStateWords),
          ),
          legend: "{{node}}",
        },
      ],
      words: stateWords(nodeStateWords),
      width: 24,
    },
    {
      title: "GPU utilization",
      description: "Fraction of time the GPU was executing a kernel.",
      type: "timeseries",
      queries: [
        {
          expr: `max by (node, gpu) (ringrift_gpu_utilization_ratio{${here}})`,
          legend: "{{node}} GPU {{gpu}}",
        },
      ],
      unit: "percentunit",
      max: 1,
      width: 12,
    },
    {
      title: "GPU temperature",
      description: "GPU core temperature.",
      type: "timeseries",
      queries: [
        {
          expr: `max by (node, gpu) (ringrift_gpu_temperature_celsius{${here}})`,
          legend: "{{node}} GPU {{gpu}}",
        },
      ],
      unit: "celsius",
      width: 12,
    },
    {
      title: "CPU utilization",
      description: "Fraction of CPU time excluding idle and I/O wait.",
      type: "timeseries",
      queries: [{ expr: `max by (node) (ringrift_cpu_utilization_ratio{${here}})`, legend: "{{node}}" }],
      unit: "percentunit",
      max: 1,
      width: 12,
    },
    {
      title: "Available memory",
      description: "Memory available to processes without swapping.",
      type: "timeseries",
      queries: [{ expr: `max by (node) (ringrift_memory_available_bytes{${here}})`, legend: "{{node}}" }],
      unit: "bytes",
      width: 12,
    },
    {
      title: "Free space",
      description: "Available space by file system.",
      type: "timeseries",
      queries: [
        {
          expr: `max by (node, mount) (ringrift_filesystem_available_bytes{${here}})`,
          legend: "{{node}} {{mount}}",
        },
      ],
      unit: "bytes",
      width: 12,
    },
    {
      title: "Pressure stalls (CPU, memory, I/O)",
      description: "Fraction of the last minute in which some tasks were stalled.",
      type: "timeseries",
      queries: [
        {
          expr: `max by (node, resource) (ringrift_pressure_stalled_ratio{${here}, kind="some"})`,
          legend: "{{node}} {{resource}}",
        },
      ],
      unit: "percentunit",
      max: 1,
      width: 12,
    },
    {
      title: "Network",
      description: "Throughput by interface.",
      type: "timeseries",
      queries: [
        {
          expr: `max by (node, interface, direction) (rate(ringrift_network_bytes_total{${here}}[$__rate_interval]))`,
          legend: "{{node}} {{interface}} {{direction}}",
        },
      ],
      unit: "Bps",
      width: 12,
    },
    {
      title: "Kernel log errors",
      description: "Kernel log messages that reported a fault in the last hour.",
      type: "timeseries",
      queries: [
        {
          expr: `max by (node, kind) (increase(ringrift_kernel_log_faults_total{${here}}[1h]))`,
          legend: "{{node}} {{kind}}",
        },
      ],
      width: 12,
    },
    {
      title: "Daemons",
      description: "Processes supervised by the agent.",
      type: "status-history",
      queries: [
        {
          expr: stateQuery("node, daemon", `ringrift_daemon_state{${here}`, Object.keys(daemonStateWords)),
          legend: "{{node}} {{daemon}}",
        },
      ],
      words: stateWords(daemonStateWords),
      width: 24,
    },
  ],
};
