import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { TrainingHost } from "@ringrift/local/training-host";

/** Where the stand-ins record their calls. The agent cannot write here. */
export const records = "/var/lib/gpu-tests";

export const maintenanceYaml =
  "tests: [{ name: site, command: [site-test] }]\nrebootCommand: [stand-in-reboot]\n";

/**
 * Writes stand-ins for the tools of an idle 8-GPU host to `directory/bin`. The site test exceeds the agent's limits, and
 * waits while `records/hold` exists.
 *
 * @param installedAt The directory's path on the host that runs the tools.
 */
export function writeGpuTestTools(directory: string, installedAt: string): void {
  new TrainingHost(join(directory, "host"), { name: "gpu", processes: 1, freeGpus: 8 });
  const replay = `exec cat ${installedAt}/host/usr/share/gpu-tests/$(basename "$0")`;
  const scripts = {
    "nvidia-smi": `exec ${installedAt}/host/usr/bin/nvidia-smi "$@"`,
    dcgmi: replay,
    all_reduce_perf: replay,
    "site-test": `cd ${records}
      dd if=/dev/zero of=/dev/null bs=1200M count=1
      unshare --mount true
      cat /proc/self/cgroup > cgroup
      trap 'echo terminated > state; exit 1' TERM
      echo $PPID > worker
      echo running > state
      while [ -e hold ]; do sleep 0.2 || true; done
      echo finished > state`,
    "nvidia-bug-report.sh": 'echo "report by $(id -un)" | gzip > "$2.gz"',
    "stand-in-reboot": `id -un >> ${records}/reboots`,
  };
  mkdirSync(join(directory, "bin"));
  for (const [name, script] of Object.entries(scripts))
    writeFileSync(join(directory, "bin", name), `#!/bin/sh -e\n${script}\n`, { mode: 0o755 });
}

/** Prints the NVIDIA report in the only saved bundle. */
export const savedReport =
  "tar -xzOf /var/lib/ringrift/evidence/*.tar.gz --wildcards '*/nvidia-bug-report.log.gz' | gunzip";
