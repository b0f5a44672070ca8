import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as probeKit from "@ringrift/probe-kit/internal";
import { onTestFinished, vi } from "vitest";
import type { MaintenanceOptions } from "../config/maintenance-options.ts";
import { hostRunning } from "../worker/worker.test.kit.ts";

interface HostProcess {
  readonly name: string;
  readonly command?: string;
  readonly executable?: string;
  readonly state?: string;
  readonly uid?: number;
  readonly parent?: number;
  /** An open file. */
  readonly holds?: string;
}

export interface HostChange {
  /** By PID. Null removes the process. */
  readonly processes?: Readonly<Record<number, HostProcess | null>>;
  readonly files?: Readonly<Record<string, string>>;
  /** The XML in each GPU's element. Null if nvidia-smi times out. */
  readonly gpus?: readonly string[] | null;
  /** Null if scontrol fails. */
  readonly slurmState?: string | null;
}

export function gpu(pids: readonly number[] = [], used: string = "0 MiB"): string {
  const processes = pids.map((pid) => `<process_info><pid>${pid}</pid></process_info>`).join("");
  return `<fb_memory_usage><used>${used}</used></fb_memory_usage><processes>${processes}</processes>`;
}
export const jobStep: HostChange = {
  processes: { 70: { name: "slurmstepd", command: "slurmstepd: [42.0]" } },
};
export const gpuHolder: HostChange = { processes: { 70: { name: "python", holds: "/dev/nvidia0" } } };
export const gpuJob: HostChange = { ...gpuHolder, gpus: [gpu(), gpu([70])] };

/** An idle, drained host with two GPUs. It simulates nvidia-smi without starting a process. */
export class GpuHost {
  readonly options: MaintenanceOptions = {
    ...hostRunning("", { "usr/bin/scontrol": 'cat "$root/slurm-node"', "usr/bin/squeue": "" }),
    expectedGpus: 2,
  };
  onQuery = (): void => {};
  #state: HostChange = { gpus: [gpu(), gpu()], slurmState: "IDLE+DRAIN" };

  constructor(...changes: readonly HostChange[]) {
    const runner = vi.spyOn(probeKit, "createProgramRunner").mockImplementation(() => async () => {
      const stdout = this.#smiOutput();
      this.onQuery();
      return stdout === null
        ? { kind: "timed_out", afterSeconds: 1 }
        : { kind: "exited", code: 0, stdout, stderr: "" };
    });
    onTestFinished(() => runner.mockRestore());
    for (const change of [{ processes: { 2: { name: "kthreadd" } } }, ...changes]) this.change(change);
  }

  change({ processes = {}, files = {}, ...state }: HostChange): void {
    this.#state = { ...this.#state, ...state };
    const { slurmState } = this.#state;
    writeFileSync(
      this.#prepare("slurm-node"),
      slurmState ? `NodeName=${this.options.nodeId} State=${slurmState}` : "",
    );
    for (const [pid, entry] of Object.entries(processes)) this.#setProcess(pid, entry);
    for (const [name, text] of Object.entries(files)) writeFileSync(this.#prepare(name), text);
  }

  /** Writes shell scripts, in which `$root` is the host's root. */
  install(scripts: Readonly<Record<string, string>>): void {
    for (const [name, text] of Object.entries(scripts))
      writeFileSync(this.#prepare(name), `#!/bin/sh\nroot='${this.options.hostRoot}'\n${text}`, {
        mode: 0o700,
      });
  }

  #setProcess(pid: string, entry: HostProcess | null): void {
    const path = (name: string): string => this.#prepare(`proc/${pid}/${name}`);
    rmSync(path(""), { recursive: true, force: true });
    if (entry === null) return;
    const { name, command, state = "S", uid = 1000, parent = 1, holds } = entry;
    writeFileSync(path("stat"), `${pid} (${name}) ${state} ${parent} ${pid} ${pid}${" 0".repeat(20)}`);
    writeFileSync(path("status"), `\nUid:\t${uid}\n`);
    if (entry.executable !== undefined) symlinkSync(entry.executable, path("exe"));
    if (command !== undefined) writeFileSync(path("cmdline"), command.replaceAll(" ", "\0"));
    for (const [fd, target] of (holds === undefined ? [] : ["/dev/null", holds]).entries())
      symlinkSync(target, path(`fd/${fd}`));
  }

  #prepare(name: string): string {
    const path = join(this.options.hostRoot, name);
    mkdirSync(dirname(path), { recursive: true });
    return path;
  }

  #smiOutput(): string | null {
    const { gpus = null } = this.#state;
    const elements = gpus?.map(
      (xml, index) => `<gpu id="00000000:1${index}:00.0"><uuid>GPU-${index}</uuid>${xml}</gpu>`,
    );
    return elements === undefined
      ? null
      : `<?xml version="1.0" ?>\n<nvidia_smi_log>${elements.join("")}</nvidia_smi_log>`;
  }
}
