import { type FaultKind, HealthThresholds } from "@ringrift/protocol";

/**
 * A kind of fault that Prometheus can compute from our metrics, with the limits of the checks. Kinds that need a memory are not here: which
 * ports and links were up before, which nodes stopped together, who misses whom.
 */
export interface FaultExpression {
  readonly kind: FaultKind;
  /** The label that names the part, where it is not the whole node. */
  readonly part?:
    | "gpu"
    | "mount"
    | "disk"
    | "interface"
    | "unit"
    | "runtime"
    | "pattern"
    | "file"
    | "daemon"
    | "id";
  readonly expr: string;
  /** How long it must last, where the catalogue's time does not suit what Prometheus sees. */
  readonly forSeconds?: number;
}

/** Servers and agents tell the same values, so each is taken once. @param without Labels that do not matter here. */
function value(metric: string, without = ""): string {
  return `max without (job, instance${without}) (ringrift_${metric})`;
}

/** True while the kernel logged such errors within the last quarter of an hour. */
function logged(kinds: string): string {
  return `sum without (kind) (max without (job, instance) (increase(ringrift_kernel_log_faults_total{kind=~"${kinds}"}[15m]))) > 0`;
}

const daemon = (state: string): string => `${value(`daemon_state{state="${state}"}`, ", state")} == 1`;

export const faultExpressions: readonly FaultExpression[] = [
  { kind: "gpu_lost", expr: `${value("gpus")} < ${value("gpus_expected")}` },
  {
    kind: "gpu_needs_reset",
    part: "gpu",
    expr: `${value('gpu_recovery_action{action=~"reset|reboot"}', ", action")} == 1`,
  },
  { kind: "gpu_broken", part: "gpu", expr: `${value("gpu_row_remap_failure")} == 1` },
  {
    kind: "gpu_memory_errors",
    part: "gpu",
    expr: `${value('gpu_ecc_errors_total{kind="uncorrected", scope="volatile"}', ", location")} > 0`,
  },
  { kind: "gpu_repair_pending", part: "gpu", expr: `${value("gpu_reset_pending", ", for")} == 1` },
  { kind: "gpu_overheating", part: "gpu", expr: `${value("gpu_temperature_slowdown_margin_celsius")} <= 0` },
  {
    kind: "gpu_slowed",
    part: "gpu",
    expr: `${value('gpu_throttle{reason="hw_power_brake_slowdown"}', ", reason")} == 1`,
  },
  {
    kind: "gpu_pcie_slow",
    part: "gpu",
    expr: `${value("gpu_pcie_link_generation")} < ${value("gpu_pcie_link_generation_max")} and ${value("gpu_utilization_ratio")} >= 0.8`,
  },
  { kind: "nvlink_fabric_error", part: "gpu", expr: `${value("gpu_fabric_ready")} == 0` },
  { kind: "gpu_memory_held", part: "gpu", expr: `${value("gpu_memory_unowned_bytes")} > 2 * 1024^3` },
  { kind: "gpu_driver_failed", expr: logged("gpu_driver|gpu_taken") },

  { kind: "memory_low", expr: `${value("memory_available_bytes")} / ${value("memory_total_bytes")} < 0.02` },
  { kind: "out_of_memory", expr: logged("oom_kill") },
  { kind: "swap_low", expr: `${value("swap_free_bytes")} / ${value("swap_total_bytes")} < 0.05` },
  { kind: "swapping", expr: `${value("swap_pages_per_second")} > 1000` },
  {
    kind: "memory_pressure",
    expr: `${value('pressure_stalled_ratio{resource="memory", kind="full"}', ", resource, kind")} > 0.1`,
  },

  {
    kind: "disk_full",
    part: "mount",
    expr: `${value("filesystem_available_bytes")} / ${value("filesystem_size_bytes")} < 0.03 and ${value("filesystem_available_bytes")} < 2 * 1024^3`,
  },
  { kind: "disk_filling", part: "mount", expr: `${value("filesystem_full_in_seconds")} < 4 * 3600` },
  {
    kind: "inodes_low",
    part: "mount",
    expr: `${value("filesystem_inodes_free")} / ${value("filesystem_inodes")} < 0.05`,
  },
  { kind: "network_mount_down", part: "mount", expr: `${value("filesystem_error")} == 1` },
  { kind: "filesystem_read_only", expr: logged("read_only") },
  { kind: "filesystem_damaged", expr: logged("filesystem_error") },
  { kind: "disk_slow", part: "disk", expr: `${value("disk_request_mean_seconds")} > 0.5` },
  { kind: "disk_errors", expr: logged("io_error") },
  { kind: "array_degraded", expr: logged("array_.*") },
  {
    kind: "disk_pressure",
    expr: `${value('pressure_stalled_ratio{resource="io", kind="full"}', ", resource, kind")} > 0.8`,
  },

  {
    kind: "port_errors",
    part: "interface",
    expr: `max without (job, instance) (increase(ringrift_network_errors_total[5m])) >= 10 and max without (job, instance) (rate(ringrift_network_errors_total[5m]) / rate(ringrift_network_packets_total[5m])) > 0.001`,
  },
  { kind: "port_hung", expr: logged("port_hung") },
  { kind: "port_flapping", expr: logged("link_down") },
  {
    kind: "connections_low",
    expr: `${value("conntrack_entries")} / ${value("conntrack_entries_limit")} > 0.8`,
  },

  {
    kind: "overloaded",
    expr: `${value('load_average{minutes="15"}', ", minutes")} / ${value("cpu_cores")} > 10`,
  },
  { kind: "open_files_low", expr: `${value("open_files")} / ${value("open_files_limit")} > 0.8` },
  { kind: "process_missing", part: "pattern", expr: `${value("processes_matching")} == 0` },
  { kind: "process_stuck", expr: `${value("processes_stuck")} > 0` },
  { kind: "many_zombies", expr: `${value("processes_zombie")} >= 50` },
  { kind: "service_down", part: "unit", expr: `${value("systemd_unit_running")} == 0` },
  { kind: "container_runtime_down", part: "runtime", expr: `${value("container_runtime_up")} == 0` },
  {
    kind: "clock_wrong",
    expr: `abs(${value("clock_offset_seconds")}) > ${HealthThresholds.CLOCK_OFFSET_SECONDS}`,
  },
  { kind: "clock_not_synchronized", expr: `${value("clock_synchronized")} == 0` },
  { kind: "kernel_fault", expr: logged("kernel_bug|cpu_stall") },
  { kind: "hardware_error", expr: logged("machine_check|pcie_uncorrected|card_failed") },
  { kind: "cpu_overheating", expr: logged("overheating") },
  { kind: "metric_file_stale", part: "file", expr: `${value("textfile_age_seconds")} > 3600` },

  // An agent that was stopped looks the same. Its restart takes less than two minutes.
  {
    kind: "node_down",
    expr: `${value('node_up{job="ringrift-servers", role="agent"}', ", role")} == 0`,
    forSeconds: 120,
  },
  {
    kind: "node_sends_no_reports",
    expr: `min without (job, instance) (ringrift_node_report_age_seconds{job="ringrift-servers"}) > ${HealthThresholds.REPORT_STALE_SECONDS} and on (node) ${value('node_up{job="ringrift-servers", role="agent"}')} == 1`,
  },

  { kind: "job_slow", part: "id", expr: `${value("job_slow")} == 1` },
  { kind: "job_stuck", part: "id", expr: `${value("job_stuck")} == 1 unless ${value("job_unallocated")}` },
  {
    kind: "loss_invalid",
    part: "id",
    // NaN is not equal to itself.
    expr: `${value("job_loss")} != ${value("job_loss")} or abs(${value("job_loss")}) == Inf`,
  },
  { kind: "daemon_crash_loop", part: "daemon", expr: daemon("degraded") },
  { kind: "daemon_not_started", part: "daemon", expr: daemon("start_refused") },
  { kind: "daemon_failed", part: "daemon", expr: daemon("failed") },
  { kind: "daemon_stuck", part: "daemon", expr: daemon("stuck") },
];
