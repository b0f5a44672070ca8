import { appendFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createHostParts, type ProbeOutcome, runProbe } from "@ringrift/probe-kit";
import { hostFolder } from "@ringrift/probe-kit/test-kit";
import { onTestFinished } from "vitest";
import { createProbes } from "./registry.ts";

export const bootedAt = 1_800_000_000;
export const day = 86_400;

/** A simulated host that booted 10 days ago, with an agent that runs the storage checks. */
export class StorageHost {
  readonly files = hostFolder();
  readonly #root = dirname(this.files.procRoot);
  now = bootedAt + 10 * day;
  parts = createHostParts();
  probes: ReturnType<typeof createProbes> = [];
  outcomes: ProbeOutcome[] = [];

  constructor() {
    this.files.write({ "proc/meminfo": "MemTotal: 67108864 kB", "proc/uptime": "864000.00 0" });
    this.reboot(bootedAt);
    onTestFinished(() => this.#stop());
  }

  #stop(): void {
    for (const probe of this.probes) probe.close?.();
  }

  reboot(at: number): void {
    this.files.write({
      "proc/stat": `btime ${at}`,
      "proc/sys/kernel/random/boot_id": `boot-${at}`,
      "kern.log": "",
    });
    this.restartAgent();
  }

  restartAgent(): void {
    this.#stop();
    this.parts = createHostParts(this.files.partsFile());
    this.probes = createProbes({
      hostRoot: this.#root,
      parts: this.parts,
      kernelLog: join(this.#root, "kern.log"),
      kernelLogMemory: join(this.#root, "kernel-log.json"),
      nvidiaSmi: "/nowhere",
      nowSeconds: () => this.now,
    });
  }

  /** Replaces the mount table. Each mount is `PATH TYPE SOURCE OPTIONS`. */
  mount(...mounts: string[]): void {
    const sources = mounts.map((mount) => mount.split(" ")[2]);
    const lines = mounts.map((mount) => {
      const [path, type, source, options] = mount.split(" ");
      this.files.write({ [`${path}/file`]: "" });
      // ProtectSystem=strict makes each mount read-only for the agent.
      return `40 1 259:${sources.indexOf(source)} / ${path} ro - ${type} ${source} ${options}`;
    });
    this.files.write({ "proc/1/mountinfo": lines.join("\n") });
  }

  log(...lines: string[]): void {
    appendFileSync(join(this.#root, "kern.log"), `${lines.join("\n")}\n`);
  }

  /** The distinct faults that can become alerts. The free space is that of the test machine, and is ignored. */
  async alerts(checks: readonly string[] = ["disks", "kernel-log", "arrays", "parts"]): Promise<string[]> {
    this.outcomes = [];
    for (const { ready: _, ...probe } of checks.flatMap((check) =>
      this.probes.filter(({ name }) => name === check),
    ))
      this.outcomes.push(await runProbe(probe, () => this.now));
    const faults = this.outcomes
      .flatMap(({ faults }) => faults)
      .filter(({ kind, severity }) => severity !== "info" && !/^(?:disk_f|inodes)/.test(kind));
    return [...new Set(faults.map(({ severity, kind, subject }) => `${severity} ${kind} ${subject}`))].sort();
  }

  isOutdated(check: string): boolean | undefined {
    return this.probes.find(({ name }) => name === check)?.isOutdated?.();
  }
}
