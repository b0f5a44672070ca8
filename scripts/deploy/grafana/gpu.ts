import type { Dashboard, Panel } from "./dashboard.ts";

const here = 'node=~"$node", gpu=~"$gpu"';
const legend = "{{node}} GPU {{gpu}}";

/** A chart with a line for each GPU. */
function chart(title: string, description: string, metric: string, unit: string): Panel {
  return {
    title,
    description,
    type: "timeseries",
    queries: [{ expr: `max by (node, gpu) (ringrift_gpu_${metric}{${here}})`, legend }],
    unit,
    width: 12,
  };
}

export const gpuDashboard: Dashboard = {
  name: "gpu",
  title: "GPU",
  variables: {
    node: "label_values(ringrift_gpu_temperature_celsius, node)",
    gpu: 'label_values(ringrift_gpu_temperature_celsius{node=~"$node"}, gpu)',
  },
  panels: [
    {
      title: "Memory errors",
      description:
        "Uncorrectable ECC errors since the driver was loaded. Any such error requires a GPU reset.",
      type: "stat",
      queries: [
        {
          expr: `sum(max by (node, gpu, location) (ringrift_gpu_ecc_errors_total{${here}, kind="uncorrected", scope="volatile"}))`,
          legend: "uncorrectable",
        },
      ],
      redFrom: 1,
      width: 8,
    },
    {
      title: "Pending memory repairs",
      description: "GPUs that will remap or retire faulty memory at the next reset.",
      type: "stat",
      queries: [{ expr: `sum(max by (node, gpu) (ringrift_gpu_reset_pending{${here}}))`, legend: "GPUs" }],
      redFrom: 1,
      width: 8,
    },
    {
      title: "Thermal headroom",
      description: "Smallest margin between a GPU's temperature and its slowdown threshold.",
      type: "stat",
      queries: [
        { expr: `min(ringrift_gpu_temperature_slowdown_margin_celsius{${here}})`, legend: "headroom" },
      ],
      unit: "celsius",
      width: 8,
    },
    chart(
      "Utilization",
      "Fraction of time the GPU was executing a kernel.",
      "utilization_ratio",
      "percentunit",
    ),
    chart("Memory usage", "GPU memory used by processes and the driver.", "memory_used_bytes", "bytes"),
    chart("Temperature", "GPU core temperature.", "temperature_celsius", "celsius"),
    chart("Power", "GPU power draw.", "power_watts", "watt"),
    chart(
      "SM clock",
      "Streaming multiprocessor clock. Drops when the GPU is idle, thermally throttled or power limited.",
      "sm_clock_hertz",
      "hertz",
    ),
    chart(
      "PCIe transmit throughput",
      "PCIe traffic from the GPU to the host.",
      "pcie_transmit_bytes_per_second",
      "Bps",
    ),
    {
      title: "Throttling",
      description: "Whether the GPU is throttled by temperature or by a chassis power brake.",
      type: "state-timeline",
      queries: [
        {
          expr: `max by (node, gpu) (ringrift_gpu_throttle{${here}, reason=~"hw_.*|sw_thermal_slowdown"})`,
          legend,
        },
      ],
      words: { 0: ["no", "green"], 1: ["yes", "red"] },
      width: 24,
    },
    {
      title: "Xid errors",
      description: "Errors by GPU and Xid code. Run `ringrift events` for descriptions.",
      type: "table",
      queries: [
        { expr: `max by (node, gpu, xid) (ringrift_gpu_xid_errors_total{${here}})`, legend: "Errors" },
      ],
      width: 12,
    },
    {
      title: "GPU processes",
      description: "Top 8 processes on each GPU by memory usage.",
      type: "table",
      queries: [
        {
          expr: `max by (node, gpu, process, pid) (ringrift_gpu_process_memory_bytes{${here}})`,
          legend: "Memory",
        },
      ],
      unit: "bytes",
      width: 12,
    },
  ],
};
