import type { ThresholdName } from "@ringrift/protocol";
import { type Threshold, thresholds } from "@ringrift/protocol/internal";
import { accessSettings } from "./access-settings.ts";
import { everywhere, services, setting } from "./declare-setting.ts";
import { isManaged } from "./managed.ts";
import type { DefaultFacts, ProgramId, Setting, SettingValue } from "./setting.ts";
import { transportSettings } from "./transport-settings.ts";

/** Add a setting here. Its name, type and default in the configuration follow from it. */
const fixedSettings = [
  setting("CLUSTER_ID", {
    kind: "name",
    default: "ringrift",
    programs: everywhere,
    meaning: "cluster name; connections from other clusters are rejected",
  }),
  setting("NODE_ID", {
    kind: "name",
    default: null,
    // A server and an agent on one host are two nodes, and each needs a name of its own.
    defaultOf: ({ program, machine }) =>
      program === "health-server" ? `${machine.hostName}-server` : machine.hostName,
    defaultText: "the hostname, with a -server suffix for servers",
    programs: everywhere,
    meaning: "node ID; must be unique within the cluster",
  }),
  setting("HEALTH_SERVER_HOST", {
    flag: "host",
    property: "host",
    kind: "host",
    default: "127.0.0.1",
    programs: ["health-server"],
    meaning:
      "server listen address for HTTP and mesh traffic; a non-loopback address requires a cluster key or mutual TLS",
  }),
  setting("HEALTH_SERVER_PORT", {
    flag: "port",
    property: "port",
    kind: "port",
    default: "8790",
    programs: ["health-server"],
    meaning: "server port for HTTP and mesh traffic; 0 selects a free port",
  }),
  setting("AGENT_HOST", {
    flag: "host",
    property: "host",
    kind: "host",
    default: "127.0.0.1",
    programs: ["node-agent"],
    meaning: "agent HTTP listen address",
  }),
  setting("AGENT_PORT", {
    flag: "port",
    property: "port",
    kind: "port",
    default: "8791",
    programs: ["node-agent"],
    meaning: "agent HTTP port; 0 selects a free port",
  }),
  setting("PUBLIC_URL", {
    kind: "url",
    default: null,
    programs: services,
    meaning:
      "external URL, if different from the listen address (for example, behind a reverse proxy); requests for unknown hostnames are rejected",
  }),
  setting("SERVERS", {
    kind: "urls",
    default: "ws://127.0.0.1:8790/mesh",
    defaultOf: ownServer,
    defaultText: "ws://127.0.0.1:8790/mesh; for a server, its own address",
    programs: everywhere,
    meaning:
      "comma-separated seed servers, used to discover the current membership (managed with `ringrift servers`); to bootstrap a cluster without etcd, list all servers on every server; use NODE_ID=URL if an address can change or differs between servers",
  }),
  setting("ELECTOR", {
    kind: "choice",
    default: null,
    defaultOf: ({ get }) => {
      const servers = get("servers");
      return Array.isArray(servers) && servers.length > 1 ? "mesh" : "standalone";
    },
    defaultText: "standalone with one server, otherwise mesh",
    choices: ["standalone", "mesh", "etcd"],
    programs: ["health-server"],
    meaning:
      "leader election backend: a single server (until another is added), built-in election, or an external etcd; must match on all servers",
  }),
  setting("ETCD_ENDPOINTS", {
    kind: "endpoints",
    default: null,
    programs: ["health-server"],
    meaning: "comma-separated etcd client endpoints; required when the elector is etcd",
  }),
  setting("ETCD_USERNAME", {
    kind: "name",
    default: null,
    programs: ["health-server"],
    meaning:
      "etcd username, if authentication is enabled; requires read and write access to the /ringrift/CLUSTER_ID/ prefix",
  }),
  setting("ETCD_PASSWORD_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: ["health-server"],
    meaning: "file containing the etcd password; reloaded within 1 minute of a change and on SIGHUP",
  }),
  setting("ETCD_CA_FILE", {
    kind: "file",
    default: null,
    programs: ["health-server"],
    meaning:
      "CA certificate for verifying etcd (PEM); defaults to the system CAs; reloaded within 1 minute of a change and on SIGHUP",
  }),
  setting("ETCD_CERT_FILE", {
    kind: "file",
    default: null,
    programs: ["health-server"],
    meaning: "etcd client certificate (PEM); reloaded within 1 minute of a change and on SIGHUP",
  }),
  setting("ETCD_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: ["health-server"],
    meaning: "etcd client private key (PEM)",
  }),
  ...transportSettings,
  ...accessSettings,
  setting("DATA_DIR", {
    kind: "directory",
    default: null,
    defaultOf: dataDirectory,
    defaultText:
      "/var/lib/ringrift for root, otherwise ringrift in the user's state directory, or /tmp/ringrift-UID without a writable home directory",
    programs: everywhere,
    meaning: "directory for persistent data",
  }),
  setting("HEARTBEAT_INTERVAL", {
    property: "heartbeatIntervalSeconds",
    kind: "number",
    unitSeconds: 1,
    default: "1",
    min: 0.1,
    max: 60,
    programs: services,
    meaning: "agent heartbeat interval, in seconds",
  }),
  setting("HEALTH_CHECK_INTERVAL", {
    property: "healthCheckIntervalSeconds",
    kind: "number",
    unitSeconds: 1,
    default: "60",
    min: 0.1,
    max: 86_400,
    programs: ["node-agent"],
    meaning: "maximum check interval, in seconds; most checks run more often",
  }),
  setting("HEALTH_CHECK_TIMEOUT", {
    property: "healthCheckTimeoutSeconds",
    kind: "number",
    unitSeconds: 1,
    default: "5",
    min: 0.05,
    max: 3600,
    programs: everywhere,
    meaning:
      "check timeout, in seconds, after which the state is unknown; up to 4 times longer for slow checks (nvidia-smi, disks)",
  }),
  setting("HOST_ROOT", {
    kind: "root",
    default: "/",
    programs: ["node-agent", "cli"],
    meaning:
      "root directory for the host's /proc, /sys, /etc, /run, /dev/kmsg and mounts; in a container, the mount point of the host's /, such as /host",
  }),
  setting("MANAGED", {
    kind: "flag",
    default: null,
    defaultOf: (facts) => String(isManaged(facts)),
    defaultText: "true with the bundled systemd units and Helm chart, otherwise false",
    programs: ["node-agent", "cli"],
    meaning:
      "whether the agent is installed with full host access; if true, an unreadable data source raises a warning instead of a setup note",
  }),
  setting("NVIDIA_SMI", {
    kind: "program",
    default: "nvidia-smi",
    programs: ["node-agent", "cli"],
    meaning: "nvidia-smi executable: a path, or a name on the PATH",
  }),
  setting("NVIDIA_SMI_INTERVAL", {
    property: "nvidiaSmiIntervalSeconds",
    kind: "number",
    unitSeconds: 1,
    default: null,
    min: 1,
    // Servers suspect a hang after 180 s of uneven GPU load, so every node must be sampled within that time.
    max: 120,
    programs: ["node-agent"],
    meaning:
      "nvidia-smi polling interval, in seconds; if unset, 30 or healthCheckInterval, whichever is shorter",
  }),
  setting("EXPECTED_GPUS", {
    kind: "integer",
    default: null,
    min: 0,
    max: 64,
    programs: ["node-agent", "cli"],
    meaning: "expected GPU count; a node with fewer GPUs is unhealthy",
  }),
  setting("KMSG", {
    property: "kernelLog",
    kind: "log",
    default: null,
    defaultText: "the host's /dev/kmsg, if readable",
    programs: ["node-agent", "cli"],
    meaning: "kernel log source to scan for GPU errors (Xid) and other faults",
  }),
  setting("PROCESS_PATTERNS", {
    kind: "list",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "command-line substrings, such as train.py, that must each match a running process",
  }),
  setting("CHECKS_FILE", {
    kind: "file",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "YAML file defining custom checks (Nagios-compatible plugins)",
  }),
  setting("CHECKS_DIR", {
    kind: "directory",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "directory of custom check executables; they must not be writable by other users",
  }),
  setting("METRICS_DIR", {
    kind: "directory",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "directory of *.prom files to include in the agent's metrics",
  }),
  setting("DAEMONS_FILE", {
    kind: "file",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "YAML file defining supervised daemons",
  }),
  setting("MAINTENANCE_FILE", {
    kind: "file",
    default: null,
    defaultText: "the host's /etc/ringrift/maintenance.yaml, if present",
    programs: ["node-agent", "cli"],
    meaning:
      "YAML file defining the node's validation tests and reboot command; must be writable only by root",
  }),
  setting("STAGES_FILE", {
    kind: "file",
    default: null,
    programs: ["node-agent"],
    meaning: "YAML file defining training pipeline stages; replaces the 6 built-in stages",
  }),
  setting("KEEP_DAEMONS", {
    kind: "flag",
    default: "false",
    programs: ["node-agent"],
    meaning: "keep daemons running when the agent stops; they are adopted when it restarts",
  }),
  setting("RUNS", {
    property: "runsFolder",
    kind: "directory",
    default: "/run/ringrift/runs",
    programs: ["node-agent"],
    meaning:
      "directory where ringrift.py writes training progress; training scripts read the same variable; must be memory-backed, not on a disk or network file system",
  }),
  setting("JOB_STACKS", {
    kind: "flag",
    default: "true",
    programs: ["node-agent"],
    meaning:
      "capture the Python stacks of a job with py-spy when a hang is suspected or an operator requests them",
  }),
  setting("NCCL_RAS", {
    kind: "flag",
    default: "false",
    programs: ["node-agent"],
    meaning:
      "query NCCL's RAS service when a hang is suspected, if the job's owner allows it or an operator requests it; requires RINGRIFT_JOB_STACKS; a query can crash the job",
  }),
  setting("PY_SPY", {
    kind: "program",
    default: "py-spy",
    programs: ["node-agent"],
    meaning:
      "py-spy executable: an absolute path, or a name in /usr/local/bin or /usr/bin; the file and its directories must be writable only by root",
  }),
  setting("READ_JOB_OUTPUT", {
    kind: "flag",
    default: "true",
    programs: ["node-agent"],
    meaning:
      "read a job's output, for its progress while it runs and to diagnose a failure when it exits; only rule IDs, ranks and numbers leave the node",
  }),
  setting("JOB_ERRORS", {
    kind: "choice",
    default: "masked",
    choices: ["masked", "class"],
    programs: ["node-agent", "health-server"],
    meaning:
      "level of detail published for job errors: the message with credentials masked, or only the exception class",
  }),
  setting("JOB_LABELS", {
    kind: "list",
    default: null,
    programs: ["health-server", "node-agent"],
    meaning:
      "pod labels that identify a job; they take precedence over Job, JobSet, Kubeflow, Ray and Volcano labels",
  }),
  setting("LABELS", {
    flag: "label",
    kind: "labels",
    default: null,
    programs: ["node-agent"],
    meaning:
      "node labels, such as rack or switch, which override discovered ones; alerts for simultaneous node failures report the shared labels; `provider` identifies the owner or cloud provider",
  }),
  setting("EPHEMERAL", {
    kind: "flag",
    default: "false",
    programs: ["node-agent"],
    meaning:
      "treat a clean shutdown of the agent as a permanent departure: the node is forgotten without an alert",
  }),
  setting("DISK_BUDGET", {
    property: "diskBudgetBytes",
    kind: "size",
    default: "5GiB",
    min: 32 * 2 ** 20,
    programs: ["health-server"],
    meaning:
      "disk space for history, GPU usage and the audit log, beyond which old detail is dropped; reduced automatically to fit the volume",
  }),
  setting("GPU_HOUR_PRICE", {
    kind: "number",
    default: null,
    min: 0,
    max: 1_000_000,
    programs: ["health-server"],
    meaning:
      "price of one GPU-hour, in any currency, which adds costs to usage reports; must match on all servers",
  }),
  setting("FORGET_OFFLINE_AFTER", {
    property: "forgetOfflineSeconds",
    kind: "number",
    unitSeconds: 1,
    default: null,
    min: 60,
    max: 31_536_000,
    programs: ["health-server"],
    meaning:
      "forget nodes that have been offline for this long, in seconds, which resolves their alerts; must match on all servers",
  }),
  setting("EXPECTED_NODES", {
    kind: "integer",
    default: "0",
    min: 0,
    max: 100_000,
    programs: ["health-server"],
    meaning: "expected node count; 0 uses all nodes seen so far",
  }),
  setting("RULES_FILE", {
    kind: "file",
    default: null,
    programs: ["health-server"],
    meaning:
      "YAML file defining alert rules; must match on all servers; reloaded within 1 minute of a change and on SIGHUP",
  }),
  setting("SCHEDULER_POLL_INTERVAL", {
    property: "schedulerPollSeconds",
    kind: "number",
    unitSeconds: 1,
    default: "10",
    min: 2,
    max: 300,
    programs: ["health-server"],
    meaning:
      "time between scheduler polls for drains and GPU allocations, in seconds; safety checks do not wait for it",
  }),
  setting("SCHEDULER_ALLOCATIONS", {
    kind: "flag",
    default: "true",
    programs: ["health-server"],
    meaning:
      "read GPU allocations from the scheduler for usage reports; draining works without them; must match on all servers",
  }),
  setting("SLURM_WORKER_LABELS", {
    kind: "list",
    default: null,
    programs: ["health-server"],
    meaning:
      "pod labels, as key or key=value, any of which identifies a pod that runs slurmd; Slinky's worker pods are always recognized",
  }),
  setting("KUBERNETES_TOPOLOGY_LABELS", {
    kind: "list",
    items: {
      pattern: /^(?:zone|rack|switch|nvlink_domain)=(?:[\w./-]+(?:\+[\w./-]+)*)?$/,
      text: "NAME=KEY, NAME=PARENT_KEY+KEY or NAME=, where NAME is zone, rack, switch or nvlink_domain",
    },
    default: null,
    programs: ["health-server"],
    meaning:
      "Kubernetes Node labels from which a topology label is read instead of its defaults, such as rack=example.com/rack; must match on all servers",
  }),
  setting("KUBERNETES_CONDITIONS", {
    kind: "flag",
    default: "false",
    programs: ["health-server"],
    meaning:
      "publish a node condition and an Event per alert to Kubernetes; must match on all servers; with the Helm chart, set servers.nodeConditions instead",
  }),
  setting("LOG_LEVEL", {
    kind: "choice",
    default: "info",
    choices: ["trace", "debug", "info", "warn", "error", "fatal", "silent"],
    programs: services,
    meaning: "minimum log level",
  }),
];

/** Every setting with the types that its declaration gives it, but for the thresholds. */
export type FixedSetting = (typeof fixedSettings)[number];

const thresholdSettings: readonly Setting[] = Object.entries(thresholds).map(([name, threshold]) =>
  thresholdSetting(name as ThresholdName, threshold),
);

/** Every setting of every program, in the order in which they are printed. */
export const settings: readonly Setting[] = [...fixedSettings, ...thresholdSettings];

/** The variable that names the YAML file, as `--config` does. */
export const configFileEnv = "RINGRIFT_CONFIG";

/** The data directory of root and of the services. */
export const systemDataDir = "/var/lib/ringrift";

/** The settings that one program takes. */
export function settingsOf(program: ProgramId): readonly Setting[] {
  return settings.filter((entry) => entry.programs.includes(program));
}

/** Without a list of servers, a server is the only one, at the address where it listens. */
function ownServer({ program, get }: DefaultFacts): SettingValue {
  if (program !== "health-server") return get("servers");
  const scheme = get("meshTlsCaFile") === null && get("tlsCertFile") === null ? "ws" : "wss";
  const host = String(get("healthServerHost"));
  return [`${scheme}://${host.includes(":") ? `[${host}]` : host}:${get("healthServerPort")}/mesh`];
}

function dataDirectory({ machine, env }: DefaultFacts): SettingValue {
  if (machine.isRoot) return systemDataDir;
  const state = env.XDG_STATE_HOME;
  // The XDG specification has relative paths ignored.
  if (state?.startsWith("/")) return `${state}/ringrift`;
  const inHome = `${machine.homeDirectory}/.local/state/ringrift`;
  return machine.ownFolder?.(inHome) ?? inHome;
}

function thresholdSetting(name: ThresholdName, threshold: Threshold): Setting {
  const unitSeconds: Partial<Record<Threshold["unit"], number>> = { seconds: 1, hours: 3600, days: 86_400 };
  return setting(threshold.env.replace(/^RINGRIFT_/, ""), {
    kind: threshold.unit === "count" ? "integer" : "number",
    default: String(threshold.default),
    min: threshold.min,
    max: threshold.max,
    unitSeconds: unitSeconds[threshold.unit],
    threshold: name,
    programs: services,
    meaning: `${threshold.meaning} (${threshold.unit})`,
  });
}
