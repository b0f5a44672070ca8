import { type Threshold, type ThresholdName, thresholds } from "@ringrift/protocol";
import { isManaged } from "./managed.ts";
import type { DefaultFacts, ProgramId, Setting, SettingValue } from "./setting.ts";

const services = ["health-server", "node-agent"] as const;
const everywhere = ["health-server", "node-agent", "cli"] as const;

/** Add a setting here. Its name, type and default in the configuration follow from it. */
const fixedSettings = [
  setting("CLUSTER_ID", {
    kind: "name",
    default: "ringrift",
    programs: everywhere,
    meaning: "name of the cluster; connections from another cluster are refused",
  }),
  setting("NODE_ID", {
    kind: "name",
    default: null,
    // A server and an agent on one host are two nodes, and each needs a name of its own.
    defaultOf: ({ program, machine }) =>
      program === "health-server" ? `${machine.hostName}-server` : machine.hostName,
    defaultText: "the host name, for a health-server with -server appended, so that both run on one host",
    programs: everywhere,
    meaning: "name of this node, unique in the cluster",
  }),
  setting("HEALTH_SERVER_HOST", {
    flag: "host",
    property: "host",
    kind: "host",
    default: "127.0.0.1",
    programs: ["health-server"],
    meaning:
      "address to listen on for HTTP and mesh; one that is not loopback needs a mesh key or mutual TLS",
  }),
  setting("HEALTH_SERVER_PORT", {
    flag: "port",
    property: "port",
    kind: "port",
    default: "8790",
    programs: ["health-server"],
    meaning: "port to listen on for HTTP and mesh; 0 takes any free one",
  }),
  setting("AGENT_HOST", {
    flag: "host",
    property: "host",
    kind: "host",
    default: "127.0.0.1",
    programs: ["node-agent"],
    meaning: "address to listen on for the agent's own endpoints",
  }),
  setting("AGENT_PORT", {
    flag: "port",
    property: "port",
    kind: "port",
    default: "8791",
    programs: ["node-agent"],
    meaning: "port to listen on for the agent's own endpoints; 0 takes any free one",
  }),
  setting("PUBLIC_URL", {
    kind: "url",
    default: null,
    programs: services,
    meaning:
      "URL at which people open this program, if it is not its own address (behind a proxy, for example); calls to an unknown host name are refused",
  }),
  setting("SERVERS", {
    kind: "urls",
    default: "ws://127.0.0.1:8790/mesh",
    defaultOf: ownServer,
    defaultText: "ws://127.0.0.1:8790/mesh; for a health-server its own address",
    programs: everywhere,
    meaning:
      "addresses of servers, separated by commas; programs learn the present list from them, and `ringrift servers` changes it; to begin a cluster, each server lists itself, and the others; write NODE_ID=URL if the address of a server can change or is not the same on every server",
  }),
  setting("ELECTOR", {
    kind: "choice",
    default: null,
    defaultOf: ({ get }) => {
      const servers = get("servers");
      return Array.isArray(servers) && servers.length > 1 ? "mesh" : "standalone";
    },
    defaultText: "standalone with one server, else mesh",
    choices: ["standalone", "mesh", "etcd"],
    programs: ["health-server"],
    meaning:
      "how the leader is chosen: one server alone (until another is added), an election between the servers, or an existing etcd; the same on every server",
  }),
  setting("ETCD_ENDPOINTS", {
    kind: "endpoints",
    default: null,
    programs: ["health-server"],
    meaning: "client addresses of etcd, separated by commas; needed with the elector etcd",
  }),
  setting("ETCD_USERNAME", {
    kind: "name",
    default: null,
    programs: ["health-server"],
    meaning:
      "etcd user, if etcd has users; it needs read and write access to the keys under /ringrift/CLUSTER_ID/",
  }),
  setting("ETCD_PASSWORD_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: ["health-server"],
    meaning:
      "file with only the password of the etcd user; read again within a minute of a change, and on SIGHUP",
  }),
  setting("ETCD_CA_FILE", {
    kind: "file",
    default: null,
    programs: ["health-server"],
    meaning:
      "CA certificate that signs etcd's certificates (PEM file); without it the CAs of the system count; read again within a minute of a change, and on SIGHUP",
  }),
  setting("ETCD_CERT_FILE", {
    kind: "file",
    default: null,
    programs: ["health-server"],
    meaning:
      "client certificate for an etcd that asks for one (PEM file); read again within a minute of a change, and on SIGHUP",
  }),
  setting("ETCD_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: ["health-server"],
    meaning: "private key of the client certificate for etcd (PEM file)",
  }),
  setting("MESH_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: everywhere,
    meaning:
      "file with the keys of the mesh, one kid:base64key[:notAfter] a line; the first one signs, all are accepted; read again within a minute of a change, and on SIGHUP",
  }),
  setting("MESH_TLS_CERT_FILE", {
    kind: "file",
    default: null,
    programs: everywhere,
    meaning:
      "certificate of this node (PEM file) with the name URI:ringrift://CLUSTER/ROLE/NODE; turns on mutual TLS for the mesh and HTTPS for a server; the cli uses it as client certificate; read again within a minute of a change, and on SIGHUP",
  }),
  setting("MESH_TLS_KEY_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: everywhere,
    meaning: "private key of the node's certificate (PEM file)",
  }),
  setting("MESH_TLS_CA_FILE", {
    kind: "file",
    default: null,
    programs: everywhere,
    meaning:
      "CA certificate that signs the certificates of all nodes (PEM file); no other CA is trusted; the cli needs only this file for https:// servers",
  }),
  setting("API_TOKEN_FILE", {
    kind: "file",
    default: null,
    secret: true,
    programs: everywhere,
    meaning:
      "file with the API token for changes; without it only root and the user of the program can change things or read logs, on its own host; needed behind a proxy",
  }),
  setting("TOKEN_TO_READ", {
    kind: "flag",
    default: "false",
    programs: services,
    meaning: "let only those read who have the API token: programs send it, and people sign in on the page",
  }),
  setting("DATA_DIR", {
    kind: "directory",
    default: null,
    defaultOf: dataDirectory,
    defaultText:
      "/var/lib/ringrift for root, else ringrift in the state directory of the user; without a home to write in, /tmp/ringrift-UID",
    programs: everywhere,
    meaning: "directory for data that must survive a restart",
  }),
  setting("HEARTBEAT_INTERVAL", {
    property: "heartbeatIntervalSeconds",
    kind: "number",
    default: "1",
    min: 0.1,
    max: 60,
    programs: services,
    meaning: "seconds between heartbeats of an agent",
  }),
  setting("HEALTH_CHECK_INTERVAL", {
    property: "healthCheckIntervalSeconds",
    kind: "number",
    default: "60",
    min: 0.1,
    max: 86_400,
    programs: ["node-agent"],
    meaning: "longest time between two runs of a check, in seconds; most checks run more often",
  }),
  setting("HEALTH_CHECK_TIMEOUT", {
    property: "healthCheckTimeoutSeconds",
    kind: "number",
    default: "5",
    min: 0.05,
    max: 3600,
    programs: everywhere,
    meaning:
      "time limit for a check, in seconds; after it, the state is unknown; slow checks (nvidia-smi, disks) get up to 4 times as long",
  }),
  setting("HOST_ROOT", {
    kind: "root",
    default: "/",
    programs: ["node-agent", "cli"],
    meaning:
      "folder with the host's /proc, /sys, /etc, /run, /dev/kmsg and mounts; in a container the place where the host's / is mounted, such as /host",
  }),
  setting("MANAGED", {
    kind: "flag",
    default: null,
    defaultOf: (facts) => String(isManaged(facts)),
    defaultText: "true under our systemd units and Helm chart, otherwise false",
    programs: ["node-agent", "cli"],
    meaning:
      "the agent is installed with access to the whole host, so a source that it cannot read is a warning instead of a setup note",
  }),
  setting("NVIDIA_SMI", {
    kind: "program",
    default: "nvidia-smi",
    programs: ["node-agent", "cli"],
    meaning: "the nvidia-smi program to run: a name on the PATH or a path",
  }),
  setting("EXPECTED_GPUS", {
    kind: "integer",
    default: null,
    min: 0,
    max: 64,
    programs: ["node-agent", "cli"],
    meaning: "number of GPUs that this host should have; with fewer it is unhealthy",
  }),
  setting("KMSG", {
    property: "kernelLog",
    kind: "log",
    default: null,
    defaultText: "/dev/kmsg of the host, where it may be read",
    programs: ["node-agent", "cli"],
    meaning: "kernel log in which to find GPU errors (Xid) and other faults",
  }),
  setting("PROCESS_PATTERNS", {
    kind: "list",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "parts of command lines, each expected in at least one running process, such as train.py",
  }),
  setting("CHECKS_FILE", {
    kind: "file",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "YAML file with your own checks (programs that work like Nagios plugins)",
  }),
  setting("CHECKS_DIR", {
    kind: "directory",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "folder with programs, each of them a check; other users must not be able to change them",
  }),
  setting("METRICS_DIR", {
    kind: "directory",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "folder with *.prom files; the agent adds their series to its own metrics",
  }),
  setting("DAEMONS_FILE", {
    kind: "file",
    default: null,
    programs: ["node-agent", "cli"],
    meaning: "YAML file with the daemons that the agent runs",
  }),
  setting("STAGES_FILE", {
    kind: "file",
    default: null,
    programs: ["node-agent"],
    meaning: "YAML file with the stages of your training pipeline, in place of the six built-in ones",
  }),
  setting("KEEP_DAEMONS", {
    kind: "flag",
    default: "false",
    programs: ["node-agent"],
    meaning: "leave the daemons running when the agent is stopped; the next agent takes them over",
  }),
  setting("RUNS", {
    property: "runsFolder",
    kind: "directory",
    default: "/run/ringrift/runs",
    programs: ["node-agent"],
    meaning:
      "folder in which training scripts with ringrift.py show their steps; the same variable tells it to them; never on a disk or network drive",
  }),
  setting("JOB_ERRORS", {
    kind: "choice",
    default: "masked",
    choices: ["masked", "class"],
    programs: ["node-agent", "health-server"],
    meaning:
      "what is published of a job's error: its text with credentials masked, or only its exception class",
  }),
  setting("JOB_LABELS", {
    kind: "list",
    default: null,
    programs: ["node-agent"],
    meaning:
      "labels of pods that name their job; they count before those of Job, JobSet, Kubeflow, Ray and Volcano",
  }),
  setting("LABELS", {
    flag: "label",
    kind: "labels",
    default: null,
    programs: ["node-agent"],
    meaning:
      "what this node shares with others, such as its rack or switch; when many nodes stop at once, the alert names what they share; `provider` says who owns or rents it out",
  }),
  setting("EXPECTED_NODES", {
    kind: "integer",
    default: "0",
    min: 0,
    max: 100_000,
    programs: ["health-server"],
    meaning: "number of nodes in the cluster; 0 means all nodes seen so far",
  }),
  setting("RULES_FILE", {
    kind: "file",
    default: null,
    programs: ["health-server"],
    meaning:
      "YAML file with your own alert rules; the same on every server; read again within a minute of a change, and on SIGHUP",
  }),
  setting("LOG_LEVEL", {
    kind: "choice",
    default: "info",
    choices: ["trace", "debug", "info", "warn", "error", "fatal", "silent"],
    programs: services,
    meaning: "lowest level that is logged",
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
  const scheme = get("meshTlsCertFile") === null ? "ws" : "wss";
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

/** `NODE_ID` is `nodeId`. */
type KeyOf<Variable extends string> = Variable extends `${infer First}_${infer Rest}`
  ? `${Lowercase<First>}${Capitalize<KeyOf<Rest>>}`
  : Lowercase<Variable>;

type PropertyOf<Variable extends string, Given> = Given extends {
  readonly property: infer Name extends string;
}
  ? Name
  : KeyOf<Variable>;

type Declared = Omit<Setting, "key" | "env" | "flag" | "property"> &
  Partial<Pick<Setting, "flag" | "property">>;

/** @param variable Without `RINGRIFT_`. */
function setting<const Variable extends string, const Given extends Declared>(
  variable: Variable,
  given: Given,
): Setting & Given & { readonly property: PropertyOf<Variable, Given> } {
  const words = variable.toLowerCase();
  const key = words.replace(/_([a-z0-9])/g, (_, letter: string) => letter.toUpperCase());
  const property = (given.property ?? key) as PropertyOf<Variable, Given>;
  return { key, env: `RINGRIFT_${variable}`, flag: words.replaceAll("_", "-"), ...given, property };
}

function thresholdSetting(name: ThresholdName, threshold: Threshold): Setting {
  return setting(threshold.env.replace(/^RINGRIFT_/, ""), {
    kind: threshold.unit === "count" ? "integer" : "number",
    default: String(threshold.default),
    min: threshold.min,
    max: threshold.max,
    threshold: name,
    programs: services,
    meaning: `${threshold.meaning} (${threshold.unit})`,
  });
}
