import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { ListedEvent, StatusDocument } from "@ringrift/protocol";
import { FaultProxy } from "../faults/fault-proxy.ts";
import { freePort } from "./ports.ts";
import { killLeftovers, type Program, startProgram, todaysPrograms } from "./program.ts";

export { freePort };

/** Checks compare counters: the first time after half a second, on a busy machine too. */
const tickSeconds = 0.2;

export interface Member {
  readonly id: string;
  readonly url: string;
  readonly dataDir: string;
  /** Folder of the program that it runs from its next start on. */
  programs: string;
  program: Program;
  /** Starts it again, with these variables changed from now on; undefined takes one away. */
  start(changes?: Readonly<Record<string, string | undefined>>): void;
  /** The default timeout allows for a busy machine. Pass a short one if the process may be frozen. */
  status(timeoutMs?: number): Promise<StatusDocument>;
  events(): Promise<readonly ListedEvent[]>;
}

/** Real servers and agents on free loopback ports, each with its own data directory. */
export interface Cluster {
  readonly servers: readonly Member[];
  readonly agents: readonly Member[];
  /** Starts a further server of this version, whose settings name only the first ones. */
  furtherServer(id: string): Promise<Member>;
  /** The way on which `from` dials `to`; only in a cluster that was started with `proxied`. */
  path(from: Member, to: Member): FaultProxy;
  stop(): Promise<void>;
}

export interface ClusterPlan {
  readonly servers: number;
  readonly agents: number;
  /** Variables of every server beside those that make it one of this cluster. */
  readonly serverEnv?: Readonly<Record<string, string>>;
  readonly agentEnv?: Readonly<Record<string, string>>;
  /** Variables of one node of its own. */
  readonly ownEnv?: (id: string) => Readonly<Record<string, string>>;
  /** Folder of the program that a node runs at first; that of this version unless given. */
  readonly programs?: (id: string) => string;
  /** The Node that runs them; that of the caller unless given. */
  readonly node?: string;
  /** Writes each server's name before its address, as people do whose addresses can change. */
  readonly named?: boolean;
  /**
   * Creates the simulated host that an agent monitors. The default is a healthy one without GPUs, so that results do not depend on
   * this machine's load. With null, agents monitor this machine.
   */
  readonly hostOf?: ((id: string, folder: string) => TrainingHost) | null;
  /** Lets every node dial every server through a proxy of its own, which can break that path. */
  readonly proxied?: boolean;
  /** Servers, then agents, listen on consecutive ports from this one, instead of on free ports. */
  readonly firstPort?: number;
}

export async function startCluster(plan: ClusterPlan): Promise<Cluster> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-e2e-"));
  const proxies = new Map<string, FaultProxy>();
  const emptyLog = join(directory, "kernel.log");
  writeFileSync(emptyLog, "");
  const portAt = async (offset: number): Promise<number> =>
    plan.firstPort === undefined ? await freePort() : plan.firstPort + offset;
  const serverPorts: number[] = [];
  for (let index = 0; index < plan.servers; index += 1) serverPorts.push(await portAt(index));
  const serverId = (index: number): string => `server-${index + 1}`;

  const addresses = async (id: string): Promise<string> => {
    const entries: string[] = [];
    for (const [index, port] of serverPorts.entries()) {
      const to = serverId(index);
      if (plan.proxied !== true)
        entries.push(`${plan.named === true ? `${to}=` : ""}ws://127.0.0.1:${port}/mesh`);
      else if (to === id) entries.push(`${to}=ws://127.0.0.1:${port}/mesh`);
      else {
        const proxy = new FaultProxy(port);
        await proxy.listen();
        proxies.set(`${id} ${to}`, proxy);
        entries.push(`${to}=ws://127.0.0.1:${proxy.port}/mesh`);
      }
    }
    return entries.join(",");
  };
  const environment = async (id: string): Promise<Record<string, string>> => ({
    RINGRIFT_NODE_ID: id,
    RINGRIFT_SERVERS: await addresses(id),
    RINGRIFT_DATA_DIR: join(directory, id),
    RINGRIFT_LOG_LEVEL: "info",
    // An empty log: what happened on the machine that runs the tests is not their subject.
    RINGRIFT_KMSG: emptyLog,
    ...plan.ownEnv?.(id),
  });
  const programsOf = plan.programs ?? (() => todaysPrograms);
  const servers: Member[] = [];
  for (const [index, port] of serverPorts.entries()) {
    const id = serverId(index);
    const env = { ...(await environment(id)), RINGRIFT_HEALTH_SERVER_PORT: String(port) };
    servers.push(member("health-server", id, port, { ...env, ...plan.serverEnv }, programsOf(id), plan.node));
  }
  const agents: Member[] = [];
  const hosts: TrainingHost[] = [];
  const timer = setInterval(() => {
    for (const host of hosts) host.tick(tickSeconds);
  }, tickSeconds * 1000);
  for (let index = 1; index <= plan.agents; index += 1) {
    const id = `agent-${index}`;
    const port = await portAt(plan.servers + index - 1);
    const env = { ...(await environment(id)), RINGRIFT_AGENT_PORT: String(port) };
    const { hostOf = hostWithoutGpus } = plan;
    const host = hostOf?.(id, join(directory, `${id}-host`));
    if (host !== undefined) hosts.push(host);
    const ownEnv = { ...env, ...host?.environment(), ...plan.agentEnv };
    agents.push(member("node-agent", id, port, ownEnv, programsOf(id), plan.node));
  }
  return {
    servers,
    agents,
    furtherServer: async (id) => {
      const port = await freePort();
      const env = {
        ...(await environment(id)),
        RINGRIFT_HEALTH_SERVER_PORT: String(port),
        ...plan.serverEnv,
      };
      return member("health-server", id, port, env, todaysPrograms, plan.node);
    },
    path: (from, to) => {
      const proxy = proxies.get(`${from.id} ${to.id}`);
      if (proxy === undefined) throw new Error(`there is no proxy from ${from.id} to ${to.id}`);
      return proxy;
    },
    stop: async () => {
      await killLeftovers();
      clearInterval(timer);
      for (const proxy of proxies.values()) await proxy.close();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

function hostWithoutGpus(name: string, directory: string): TrainingHost {
  return new TrainingHost(directory, { name, gpus: 0, processes: 0 });
}

function member(
  app: "health-server" | "node-agent",
  id: string,
  port: number,
  env: Record<string, string>,
  programs: string,
  node: string | undefined,
): Member {
  const url = `http://127.0.0.1:${port}`;
  const json = async (path: string, timeoutMs = 30_000): Promise<unknown> => {
    try {
      return await (await fetch(`${url}${path}`, { signal: AbortSignal.timeout(timeoutMs) })).json();
    } catch (error) {
      throw new Error(`${id} is not responding at ${url}${path}: ${whyNot(error, self.program)}`, {
        cause: error,
      });
    }
  };
  const self: Member = {
    id,
    url,
    dataDir: env.RINGRIFT_DATA_DIR ?? "",
    programs,
    program: startProgram(app, [], env, programs, node),
    start: (changes = {}) => {
      for (const [name, value] of Object.entries(changes)) {
        if (value === undefined) delete env[name];
        else env[name] = value;
      }
      self.program = startProgram(app, [], env, self.programs, node);
    },
    status: async (timeoutMs) => (await json("/status", timeoutMs)) as StatusDocument,
    events: async () => ((await json("/v1/events")) as { events: readonly ListedEvent[] }).events,
  };
  return self;
}

/** Shows whether the program ended, or runs and cannot be reached. */
function whyNot(error: unknown, program: Program): string {
  const { exitCode, signalCode } = program.process;
  if (exitCode !== null || signalCode !== null)
    return `exited with ${exitCode ?? signalCode}, and its output ends with: ${program.output().slice(-1_000)}`;
  return error instanceof Error && error.cause !== undefined ? `${error}, ${error.cause}` : String(error);
}
