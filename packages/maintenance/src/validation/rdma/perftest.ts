import { readFile } from "node:fs/promises";
import { isAbsolute } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { PortMeasurement } from "@ringrift/protocol/internal";
import type { RdmaConfig } from "../../config/config-schema.ts";
import { hostCommand, needsChroot } from "../../host/host-command.ts";
import { runTestProcess, type TestRun } from "../test-process.ts";
import type { RdmaPort } from "./compute-ports.ts";
import { hasConnectionTo, parsePerftest, wasRefused } from "./perftest-output.ts";

export interface Target {
  readonly port: RdmaPort;
  readonly tcpPort: number;
}

/** The first and the last second are not measured. */
const defaults = ["-F", "--report_gbits", "-D", "4"];
/** For the partner's listeners to start. */
const connectMs = 15_000;
const pollMs = 500;
/** A test that hangs has no state to save. */
const graceMs = 1000;

/** Runs ib_write_bw on this host's ports. */
export class Perftest {
  /** Processes that could not be killed. */
  readonly survivors: number[] = [];
  readonly #command: readonly string[];
  readonly #config: RdmaConfig;
  /** Includes the duration, because a timeout counts against the port. */
  readonly #timeoutSeconds: number;

  private constructor(command: readonly string[], config: RdmaConfig) {
    this.#command = command;
    this.#config = config;
    const durations = [...defaults, ...config.args].join(" ").matchAll(/(?:^| )(?:-D|--duration)[ =]?(\d+)/g);
    this.#timeoutSeconds = Number([...durations].at(-1)?.[1]) + config.timeoutSeconds;
  }

  static find(config: RdmaConfig, hostRoot: string): Perftest | null {
    const command = hostCommand(hostRoot, config.path);
    // A simulated host has the device names of a real one, and must not test the real machine's adapters.
    const isForeign = !needsChroot(hostRoot) && !command?.[0]?.startsWith(hostRoot);
    return command === null || (isForeign && !isAbsolute(config.path)) ? null : new Perftest(command, config);
  }

  async version(signal: AbortSignal): Promise<string> {
    const { stdout } = await this.#run([...this.#command, "--version"], this.#config.timeoutSeconds, signal);
    return /Version: (\S{1,20})/.exec(stdout)?.[1] ?? "unknown";
  }

  /** Accepts one test on each port, and resolves when all listeners have exited. */
  async listen(targets: readonly Target[], signal: AbortSignal): Promise<readonly TestRun[]> {
    const seconds = connectMs / 1000 + (targets.length + 1) * (this.#timeoutSeconds + 5);
    return await Promise.all(targets.map((target) => this.#run(this.#argv(target), seconds, signal)));
  }

  /** Tests one port after the other. */
  async write(address: string, targets: readonly Target[], signal: AbortSignal): Promise<PortMeasurement[]> {
    const connectBy = performance.now() + connectMs;
    const measurements: PortMeasurement[] = [];
    let isBlocked = false;
    for (const target of targets) {
      const unreachable = {
        problem: `Failed to connect to ${address} on TCP port ${target.tcpPort}. Check the firewall and rdma.interface.`,
      };
      const run: ConnectedRun | null =
        isBlocked || signal.aborted ? null : await this.#connect(address, target, connectBy, signal);
      isBlocked = run === null || (run.end !== "exited" && !run.wasConnected);
      if (run === null || isBlocked || wasRefused(run)) measurements.push(unreachable);
      else measurements.push(run.end === "timed_out" ? { bytesPerSecond: 0 } : parsePerftest(run));
    }
    return measurements;
  }

  /** A killed process prints nothing, so only its TCP connection tells a dead link from a firewall. */
  async #connect(
    address: string,
    target: Target,
    connectBy: number,
    signal: AbortSignal,
  ): Promise<ConnectedRun> {
    for (;;) {
      let wasConnected = false;
      const timer = setInterval(async () => {
        if (hasConnectionTo(await readFile("/proc/net/tcp", "utf8").catch(() => ""), target.tcpPort))
          wasConnected = true;
      }, pollMs);
      const argv = [...this.#argv(target), address];
      const run = await this.#run(argv, this.#timeoutSeconds, signal).finally(() => clearInterval(timer));
      if (!wasRefused(run) || signal.aborted || performance.now() > connectBy)
        return { ...run, wasConnected };
      await sleep(pollMs);
    }
  }

  /** Memory follows the CPUs, and a buffer on the other socket would make a good port look slow. */
  #argv({ port: { name, gid, cpus }, tcpPort }: Target): readonly string[] {
    const [device = "", number = "1"] = name.split("/");
    const taskset = cpus === "" ? null : hostCommand("/", "taskset");
    return [
      ...(taskset === null ? [] : [...taskset, "-c", cpus]),
      ...this.#command,
      ...defaults,
      ...(gid === undefined ? [] : ["-x", String(gid.index)]),
      ...this.#config.args,
      ...["-d", device, "-i", number, "-p", String(tcpPort)],
    ];
  }

  async #run(argv: readonly string[], timeoutSeconds: number, signal: AbortSignal): Promise<TestRun> {
    const run = await runTestProcess({ argv, env: this.#config.env, timeoutSeconds, graceMs }, signal);
    this.survivors.push(...run.survivors);
    return run;
  }
}

interface ConnectedRun extends TestRun {
  readonly wasConnected: boolean;
}
