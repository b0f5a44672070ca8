import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { NodeDetail } from "@ringrift/protocol/internal";
import { expect } from "vitest";
import { type Member, startCluster } from "../cluster/cluster.ts";
import { hastyServer, type Program, startProgram, todaysPrograms, waitFor } from "../cluster/program.ts";
import { type Slurm, startSlurm } from "../services/slurm.ts";

/** Close to the recorded NCCL output, because a node that replays it is compared with the simulated ones. */
export const passingTests = { busGigabytesPerSecond: 240 };

export interface RepairPlan {
  readonly servers: number;
  /** Named agent-1, agent-2 and so on. */
  readonly agents: readonly { readonly gpus?: number; readonly hasRebootCommand?: boolean }[];
  /** Slurm removes the drain of a node whose reboot takes longer. */
  readonly resumeTimeoutSeconds: number;
}

/** Real servers, agents and Slurm on simulated hosts. A lost GPU starts an automatic repair. */
export interface RepairCluster {
  readonly directory: string;
  readonly slurm: Slurm;
  readonly servers: readonly Member[];
  agent(node: string): Member;
  host(node: string): TrainingHost;
  maintenanceFile(node: string): string;
  cli(...args: string[]): Program;
  detail(node: string): Promise<NodeDetail>;
  /** One line for each step of the node's repair. */
  timeline(node: string): Promise<string>;
  firedKinds(node: string): Promise<unknown[]>;
  /** The node's state and reason in Slurm. */
  stateOf(node: string): Promise<string>;
  /** One line for each reboot request: `slurm`, or `node` for a node's own command. */
  reboots(): string;
  clearReboots(): void;
  /** Completes the reboot of a node whose agent has stopped. */
  boot(node: string): Promise<void>;
  stop(): Promise<void>;
}

export async function startRepairCluster(plan: RepairPlan): Promise<RepairCluster> {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-repair-"));
  const at = (name: string): string => join(directory, name);
  const maintenanceFile = (node: string): string => at(`${node}.yaml`);
  const nodes = new Map(plan.agents.map((agent, index) => [`agent-${index + 1}`, agent]));
  writeFileSync(at("rules.yaml"), "faults:\n  gpu_lost: { recovery: repair }\n");
  writeFileSync(at("reboots"), "");
  writeFileSync(at("reboot"), `#!/bin/sh\necho "\${1:-slurm}" >> ${at("reboots")}\n`, { mode: 0o755 });
  for (const [node, { hasRebootCommand }] of nodes)
    writeFileSync(maintenanceFile(node), hasRebootCommand ? `rebootCommand: [${at("reboot")}, node]\n` : "");
  mkdirSync(at("slurm"));
  const slurm = await startSlurm(at("slurm"), [...nodes.keys()], {
    settings: {
      RebootProgram: at("reboot"),
      ResumeTimeout: plan.resumeTimeoutSeconds,
      ReturnToService: 2,
      SlurmdTimeout: 30,
      // A slurmd that survives the simulated reboot would return the node to service at the next ping.
      SlurmdParameters: "shutdown_on_reboot",
    },
  });
  const hosts = new Map<string, TrainingHost>();
  const { servers, agents, stop } = await startCluster({
    servers: plan.servers,
    agents: nodes.size,
    serverEnv: {
      ...slurm.env,
      RINGRIFT_RULES_FILE: at("rules.yaml"),
      // Several servers need time to find each other.
      HASTY_UPTIME_SECONDS: plan.servers === 1 ? "57" : "45",
    },
    ownEnv: (id) => (nodes.has(id) ? { RINGRIFT_MAINTENANCE_FILE: maintenanceFile(id) } : {}),
    programs: (id) => (nodes.has(id) ? todaysPrograms : hastyServer),
    hostOf: (id, root) => {
      const host = new TrainingHost(root, { name: id, gpus: nodes.get(id)?.gpus ?? 8 });
      host.endJobs();
      host.setTests(passingTests);
      host.startProcess("slurmd");
      hosts.set(id, host);
      return host;
    },
  });
  const server = (): Member => servers.find(({ program }) => program.process.signalCode === null) as Member;
  const agent = (node: string): Member => agents.find(({ id }) => id === node) as Member;
  const host = (node: string): TrainingHost => hosts.get(node) as TrainingHost;
  const detail = async (node: string): Promise<NodeDetail> =>
    (await (await fetch(`${server().url}/v1/nodes/${node}`)).json()) as NodeDetail;
  await waitFor("all nodes", async () =>
    (await server().status()).counts.takeWork === nodes.size ? true : null,
  );
  return {
    directory,
    slurm,
    servers,
    agent,
    host,
    maintenanceFile,
    cli: (...args) => startProgram("cli", [...args, "--server", servers.map(({ url }) => url).join()], {}),
    detail,
    timeline: async (node) =>
      (await detail(node)).repair?.steps
        .map(({ step, state, detail }) => `${step} ${state}: ${detail}`)
        .join("\n") ?? "",
    firedKinds: async (node) =>
      (await server().events())
        .filter(({ name, data }) => name === "ALERT_FIRING" && data.nodeId === node)
        .map(({ data }) => data.kind),
    stateOf: (node) => slurm.ask("sinfo", "--noheader", `--nodes=${node}`, "--format=%T|%E"),
    reboots: () => readFileSync(at("reboots"), "utf8"),
    clearReboots: () => writeFileSync(at("reboots"), ""),
    boot: async (node) => {
      host(node).reboot();
      agent(node).start();
      await slurm.boot(node, 0);
    },
    stop: async () => {
      await slurm.endJobs();
      await stop();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}

export async function until(read: () => string | Promise<string>, pattern: RegExp): Promise<void> {
  await expect.poll(read, { interval: 500 }).toMatch(pattern);
}

export async function output(program: Program, exitCode: number): Promise<string> {
  expect(await program.exited, program.output()).toBe(exitCode);
  return program.output();
}
