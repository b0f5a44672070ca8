import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { hostWith } from "../bundle/bundle.test.kit.ts";
import type { WorkerOptions } from "./worker-connection.ts";

/** An idle host without GPUs in boot `first`. The script is both its only test and its reboot command. */
export function hostRunning(script: string, files: Readonly<Record<string, string>> = {}): WorkerOptions {
  const command = ["ringrift-stand-in", "a; b"];
  const config = {
    dcgm: { enabled: false },
    nccl: { enabled: false },
    tests: [{ name: "site", command }],
    rebootCommand: command,
  };
  const host = hostWith({
    "proc/sys/kernel/random/boot_id": "first\n",
    "etc/ringrift/maintenance.yaml": JSON.stringify(config),
    "usr/bin/ringrift-stand-in": `cd "$root"\n${script}`,
    ...files,
  });
  return { ...host, expectedGpus: null, maintenanceFile: null };
}

export function written({ hostRoot }: WorkerOptions, name: string): string {
  return existsSync(join(hostRoot, name)) ? readFileSync(join(hostRoot, name), "utf8").trim() : "";
}
