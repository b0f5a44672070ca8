import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { startCommand } from "../cluster/program.ts";

export const guests = ["gpu-1", "gpu-2", "gpu-3"] as const;
type Guest = (typeof guests)[number];
/** The RDMA devices are `rail1` and `rail2`. */
type Rail = 1 | 2;

interface CommandResult {
  /** The exit code, or the signal's name. */
  readonly code: number | string;
  /** Standard output and standard error. */
  readonly output: string;
}

/** The guests and servers of cluster.sh. Faults affect the traffic into a port, as a bad switch port would. */
export interface RdmaCluster {
  ringrift(...args: readonly string[]): Promise<CommandResult>;
  /** Runs shell commands as root. */
  guest(name: Guest, commands: string): Promise<CommandResult>;
  /** Replaces the guest's maintenance.yaml. */
  configure(name: Guest, maintenance: object): Promise<void>;
  /** A healthy link has 1,000 kbit/s. */
  throttle(name: Guest, rail: Rail, kilobitsPerSecond: number): Promise<void>;
  /** Drops RDMA packets only, so ping still works. */
  drop(name: Guest, rail: Rail, percent: 1 | 2 | 5 | 10 | 20 | 50 | 100): Promise<void>;
  heal(): Promise<void>;
  /** Returns the leader's ID. It is not restarted. */
  killLeader(): Promise<string>;
  stop(): Promise<void>;
}

const script = join(import.meta.dirname, "cluster.sh");
const directory = join(import.meta.dirname, "../../../node_modules/.cache/rdma");
const startTimeoutMs = 480_000;

async function run(...args: readonly string[]): Promise<CommandResult> {
  const program = startCommand(script, [directory, ...args], {});
  return { code: await program.exited, output: program.output().trim() };
}

async function runOrThrow(...args: readonly string[]): Promise<string> {
  const { code, output } = await run(...args);
  if (code !== 0) throw new Error(`${args.join(" ")} exited with ${code}:\n${output}`);
  return output;
}

/** Resolves once every agent has reported its checks. The logs stay in node_modules/.cache/rdma until the next start. */
export async function startRdmaCluster({ servers }: { readonly servers: number }): Promise<RdmaCluster> {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  const cluster = startCommand(script, [directory, "run", String(servers)], {});
  const stop = async (): Promise<void> => void (await cluster.kill("SIGKILL"));
  const deadline = performance.now() + startTimeoutMs;
  for (;;) {
    await sleep(3000);
    const { output } = await run("ringrift", "nodes");
    // On a busy machine, a guest may set its clock late.
    const isReady = (name: Guest): boolean =>
      new RegExp(`^${name} .* alive .*(?: healthy|The clock is)`, "m").test(output);
    if (guests.every(isReady)) break;
    if (cluster.process.exitCode === null && performance.now() < deadline) continue;
    await stop();
    throw new Error(`The guests did not become healthy. See ${directory}.\n${output}\n${cluster.output()}`);
  }
  return {
    ringrift: (...args) => run("ringrift", ...args),
    guest: (name, commands) => run("guest", name, commands),
    configure: async (name, maintenance) => {
      const write = `cat >/etc/ringrift/maintenance.yaml <<'END'\n${JSON.stringify(maintenance)}\nEND`;
      await runOrThrow("guest", name, write);
    },
    throttle: async (name, rail, rate) => void (await runOrThrow("throttle", name, `${rail}`, `${rate}kbit`)),
    drop: async (name, rail, percent) => void (await runOrThrow("drop", name, `${rail}`, `${percent}`)),
    heal: async () => void (await runOrThrow("heal")),
    killLeader: () => runOrThrow("kill-leader"),
    stop,
  };
}
