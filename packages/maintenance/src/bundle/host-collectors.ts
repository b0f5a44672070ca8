import { join } from "node:path";
import type { BundleOptions } from "./bundle-options.ts";
import type { Collector } from "./collector.ts";
import { readDataFile, readKernelLog, readSystemFacts } from "./host-files.ts";
import { notInstalled, runCommand, runSmi, toolCommand } from "./host-tool.ts";
import { bundleFiles } from "./manifest.ts";

/** Newest first, so that a timeout or the size limit drops the oldest lines. */
const journal = ["--no-pager", "--reverse", "--utc", "--output=short-iso"];

/** The allowlist. No directory is ever copied, so a new file of ours cannot leak by default. */
export function hostCollectors(options: BundleOptions): readonly Collector[] {
  const { hostRoot, dataDir, nodeId, kernelLog } = options;
  const kernelPath = kernelLog == null || kernelLog === "journald" ? join(hostRoot, "dev/kmsg") : kernelLog;
  const smi = (file: string, ...args: readonly string[]): Collector => ({
    file,
    source: ["nvidia-smi", ...args].join(" "),
    collect: (signal) => runSmi(options, args, signal),
  });
  const tool = (file: string, name: string, ...args: readonly string[]): Collector => ({
    file,
    source: [name, ...args].join(" "),
    collect: async (signal) => {
      const command = toolCommand(hostRoot, name);
      return command === null ? notInstalled : await runCommand([...command, ...args], signal);
    },
  });
  const agentFile = (file: `agent/${string}`): Collector => {
    const path = join("node-agent", nodeId, file.slice("agent/".length));
    return { file, source: join(dataDir, path), collect: () => readDataFile(dataDir, path) };
  };
  return [
    {
      file: bundleFiles.system,
      source: "/sys, /proc and /etc/os-release",
      collect: () => readSystemFacts(hostRoot),
    },
    smi(bundleFiles.smi, "-q", "-x"),
    smi("nvidia-smi/nvlink-status.txt", "nvlink", "-s"),
    smi("nvidia-smi/nvlink-errors.txt", "nvlink", "-e"),
    { file: bundleFiles.kernel, source: kernelPath, collect: () => readKernelLog(kernelPath) },
    // Unlike --dmesg, this includes earlier boots.
    tool("kernel/journal.log", "journalctl", ...journal, "--since=-7d", "_TRANSPORT=kernel"),
    tool("bmc-events.txt", "ipmitool", "sel", "list"),
    // A pattern alone is an error if it matches no unit.
    tool(
      "services.log",
      "journalctl",
      ...journal,
      "--since=-7d",
      "--unit=ringrift-agent",
      "--unit=ringrift-*",
    ),
    agentFile(bundleFiles.parts),
    agentFile(bundleFiles.events),
    checkFaults(agentFile("agent/condition.json")),
    agentFile("agent/kernel-log.json"),
    agentFile(bundleFiles.maintenance),
  ];
}

/** The rest of the agent's condition file describes users' jobs. */
function checkFaults({ source, collect }: Collector): Collector {
  return {
    file: "agent/check-faults.json",
    source,
    collect: async (signal) => {
      const { content, ...read } = await collect(signal);
      if (read.status !== "collected") return read;
      return { ...read, content: Buffer.from(JSON.stringify(JSON.parse(String(content)).checks, null, 2)) };
    },
  };
}
