import { hostname, userInfo } from "node:os";
import type { NodeAgentConfig } from "@ringrift/config";
import { learntServers } from "@ringrift/config/internal";
import { type ClientTls, HttpClient, loadClientTls } from "@ringrift/http-client";
import { parseServers, type ServerAddress } from "@ringrift/mesh";
import { nodeToken } from "@ringrift/mesh/internal";
import type { ServerClock } from "@ringrift/protocol";
import { readServerAddress, shellWord } from "@ringrift/protocol/internal";
import { badValue } from "../option-value.ts";
import { readAgentChecks } from "./agent-checks.ts";
import { agentUrl, checkPort, type RunningAgent } from "./agent-port.ts";
import { readSettings } from "./agent-settings.ts";
import { bmcFinding } from "./bmc.ts";
import { checkCredentials } from "./credentials.ts";
import { type DrainingServer, drainFindings } from "./drain-findings.ts";
import { driveFinding } from "./drives.ts";
import { electionFindings, type ServerElection } from "./election-findings.ts";
import { checkDataDir, checkFiles } from "./files.ts";
import { type Finding, finding } from "./finding.ts";
import { createHostProbes } from "./host-probes.ts";
import { checkMaintenanceFile } from "./maintenance-file.ts";
import { type ServerSecurity, securityFindings } from "./security-findings.ts";
import { type Asker, testConnection } from "./server-connection.ts";
import { type KnownMember, ServerPages } from "./server-http.ts";
import { checkSlurmJobs } from "./slurm-jobs.ts";

export interface DoctorQuestion {
  readonly flags: Readonly<Record<string, string | undefined>>;
  /** The value of `--server`, which replaces the configured servers. */
  readonly server?: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Of this program. */
  readonly version: string;
  /** Longest wait for one answer of the network. */
  readonly timeoutMs: number;
}

/** What an agent would find on this host. */
export interface Diagnosis {
  readonly host: string;
  /** Whose rights were tried. */
  readonly user: string;
  readonly findings: readonly Finding[];
}

/** Looks at all that an agent needs here, without starting one and without a place in the mesh. */
export async function examineHost(question: DoctorQuestion): Promise<Diagnosis> {
  const { config, findings: settings } = readSettings(question);
  const configured = parseServers(learntServers(config).join(","));
  const servers = question.server === undefined ? configured : namedServers(question.server, config);
  // This cluster's token must not be sent to another one.
  const isOwn = ({ url }: ServerAddress): boolean => configured.some((server) => server.url === url);
  const { credentials, finding: credentialsCheck } = checkCredentials(config, servers, Date.now() / 1000);
  const http = new HttpClient(clientTls(config));
  const probes = createHostProbes(config);
  try {
    const { timeoutMs, version } = question;
    const agent =
      credentials === null
        ? null
        : {
            clusterId: config.clusterId,
            nodeId: config.nodeId,
            version,
            heartbeatIntervalMs: config.heartbeatIntervalSeconds * 1000,
            trust: credentials,
          };
    const [gpus, kernelLog, slurmJobs, port, connections] = await Promise.all([
      probes.gpus(),
      probes.kernelLog(),
      checkSlurmJobs(config, question.env, timeoutMs),
      checkPort(config, http, timeoutMs),
      Promise.all(
        servers.map((server) =>
          checkServer(server, { agent, timeoutMs }, http, config.nodeId, isOwn(server)),
        ),
      ),
    ]);
    const nodeUrl =
      port.agent && agentUrl(config.host, config.port, `/v1/nodes/${encodeURIComponent(port.agent.id)}`);
    const agentChecks = nodeUrl && (await readAgentChecks(nodeUrl, http, timeoutMs));
    const [drives, bmc] = await Promise.all([
      agentChecks?.get("drive-health") ?? probes.drives(),
      agentChecks?.get("bmc") ?? probes.bmc(),
    ]);
    const clocks = connections.flatMap(({ clock }) => clock ?? []);
    const clock = await probes.clock(clocks);
    const namesakes = connections.flatMap(({ namesake }) => namesake ?? []);
    return {
      host: hostname(),
      user: userName(),
      findings: [
        ...settings,
        credentialsCheck,
        ...checkFiles(config),
        ...checkMaintenanceFile(config),
        checkDataDir(config.dataDir),
        port.finding,
        ...gpus,
        kernelLog,
        ...slurmJobs,
        driveFinding(drives),
        bmcFinding(bmc),
        ...connections.map(({ connection }) => connection),
        ...securityFindings(connections.flatMap(({ security }) => security ?? [])),
        ...electionFindings(connections.flatMap(({ election }) => election ?? [])),
        ...connections.flatMap(({ diskBudget }) => diskBudget ?? []),
        ...drainFindings(connections.map(({ draining }) => draining)),
        ...nodeName(config.nodeId, namesakes, port.agent),
        clocks.length > 0
          ? clock
          : {
              ...clock,
              text: `${clock.text.replace(/\.?$/, ".")} Clock skew relative to the servers was not checked.`,
            },
      ],
    };
  } finally {
    probes.close();
    http.close();
  }
}

/** In a container a user may have no name. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.getuid?.() ?? "unknown"}`;
  }
}

function namedServers(list: string, { meshTls, meshTlsCaFile }: NodeAgentConfig): readonly ServerAddress[] {
  const entries = list.split(",").map((text) => {
    const address = readServerAddress(text, { isSecure: meshTls !== null || meshTlsCaFile !== null });
    if (address === null) throw badValue("server", text, "host, host:port or an HTTP(S) URL");
    return address.mesh;
  });
  return parseServers([...new Set(entries)].join(","));
}

/** What one server said of itself and of this host. */
interface ServerChecks {
  readonly connection: Finding;
  readonly clock: ServerClock | null;
  /** Who has this agent's name. */
  readonly namesake: KnownMember | null;
  readonly draining: DrainingServer | null;
  readonly election: ServerElection | null;
  readonly security: ServerSecurity | null;
  readonly diskBudget?: Finding;
}

async function checkServer(
  server: ServerAddress,
  asker: Asker,
  http: HttpClient,
  nodeId: string,
  isOwnCluster: boolean,
): Promise<ServerChecks> {
  const keyring = isOwnCluster ? (asker.agent?.trust.keyring ?? null) : null;
  const pages = new ServerPages(
    server,
    http,
    asker.timeoutMs,
    keyring && nodeToken(keyring, nodeId, Date.now()),
  );
  const { finding: connection, serverId } = await testConnection(server, asker, pages);
  const isReadable = connection.state === "failed" ? null : await pages.isReadable();
  const security = isReadable === null ? null : { isEncrypted: server.url.startsWith("wss:"), isReadable };
  if (serverId === null)
    return { connection, security, clock: null, namesake: null, draining: null, election: null };
  const schedulers = await pages.schedulers();
  const election = await pages.election();
  const budget = await pages.diskBudget(serverId);
  return {
    connection,
    security,
    clock: await pages.clock(serverId),
    namesake: await pages.memberOf(nodeId),
    draining: schedulers && { id: serverId, schedulers },
    election: election && { id: serverId, election },
    ...(budget?.state === "degraded" && {
      diskBudget: finding("disk budget", "warning", `${serverId}: ${budget.reason}`),
    }),
  };
}

/** A name that another host has already would be fought for. */
function nodeName(nodeId: string, namesakes: readonly KnownMember[], agent: RunningAgent | null): Finding[] {
  if (namesakes.length === 0) return [];
  const check = "node id";
  if (namesakes.some(({ state }) => state === "retired"))
    return [
      finding(
        check,
        "warning",
        `${nodeId} is retired and excluded from monitoring`,
        `To resume monitoring: ringrift unretire ${shellWord(nodeId)}`,
      ),
    ];
  if (!namesakes.some(({ link }) => link === "alive"))
    return [finding(check, "ok", `${nodeId} is registered, and no agent is currently using this ID`)];
  if (agent?.id === nodeId && agent.isRefused)
    return [
      finding(
        check,
        "failed",
        `The servers are rejecting the local agent: another host is also using node ID ${nodeId}.`,
        "Set a unique RINGRIFT_NODE_ID on this host, then restart the agent.",
      ),
    ];
  if (agent?.id === nodeId) return [finding(check, "ok", `${nodeId} is the local agent`)];
  return [
    finding(
      check,
      "warning",
      `Another agent is already using node ID ${nodeId}.`,
      "If that agent is on a different node, set a unique RINGRIFT_NODE_ID on this host.",
    ),
  ];
}

/** The check of the credentials has reported what is wrong with their files. */
function clientTls({ meshTls, meshTlsCaFile }: NodeAgentConfig): ClientTls | undefined {
  try {
    return loadClientTls(meshTls ?? { caFile: meshTlsCaFile, certFile: null, keyFile: null });
  } catch {
    return undefined;
  }
}
