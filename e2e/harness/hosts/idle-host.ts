import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";
import type { MaintenanceOptions } from "@ringrift/maintenance/internal";
import { onTestFinished, vi } from "vitest";

export interface IdleHost extends MaintenanceOptions {
  readonly host: TrainingHost;
  /** Writes an executable file under the host's root. */
  write(path: string, text: string): void;
  /** Writes maintenance.yaml. */
  configure(config: object): void;
  /** Resolves once this many tools have been started. */
  started(calls?: number): Promise<unknown>;
}

/** A simulated host with two free GPUs, for the current test. */
export function idleHost(): IdleHost {
  const hostRoot = mkdtempSync(join(tmpdir(), "idle-host-"));
  onTestFinished(() => rmSync(hostRoot, { recursive: true }));
  const host = new TrainingHost(hostRoot, { name: "gpu-1", gpus: 2, freeGpus: 2, processes: 3 });
  function write(path: string, text: string): void {
    mkdirSync(dirname(join(hostRoot, path)), { recursive: true, mode: 0o755 });
    writeFileSync(join(hostRoot, path), text, { mode: 0o755 });
  }
  return {
    hostRoot,
    nvidiaSmi: join(hostRoot, "usr/bin/nvidia-smi"),
    expectedGpus: 2,
    maintenanceFile: null,
    dataDir: "/var/lib/ringrift",
    nodeId: "gpu-1",
    host,
    write,
    configure: (config) => write("etc/ringrift/maintenance.yaml", JSON.stringify(config)),
    started: (calls = 1) => vi.waitUntil(() => host.testCalls().length >= calls, 60_000),
  };
}
