// core: pure

import type { NodeHealth } from "@ringrift/protocol";
import type { HostAmount } from "@ringrift/protocol/internal";
import { bytesText } from "@ringrift/rules/internal";

/** A host can have hundreds of mounts. */
const maxDisks = 2;

/** CPU, memory and the largest disks of a host. */
export function hostResources({ resources, checks }: Pick<NodeHealth, "resources" | "checks">): HostAmount[] {
  const readings = checks.flatMap((check) => check.readings);
  const latest = (name: string, mount?: string): number | null =>
    readings.find((each) => each.name === name && each.labels.mount === mount)?.value ?? null;
  const cores = resources?.cpuCores ?? null;
  const busy = resources?.cpuUtilizationRatio ?? null;
  const disks = readings
    .flatMap(({ name, value, labels: { mount = "" } }) =>
      name === "filesystem_size_bytes" && value ? [{ mount, size: value }] : [],
    )
    .sort((a, b) => b.size - a.size)
    .slice(0, maxDisks)
    .map(({ mount, size }) => freeSpace(`Disk ${mount}`, latest("filesystem_available_bytes", mount), size));
  return [
    {
      name: "CPU",
      amount: busy === null ? "unknown" : `${Math.round(busy * 100)}%`,
      of: cores === null ? "" : `of ${cores} ${cores === 1 ? "core" : "cores"} busy`,
      usedRatio: busy,
    },
    freeSpace("Memory", latest("memory_available_bytes"), latest("memory_total_bytes")),
    ...disks,
  ];
}

function freeSpace(name: string, free: number | null, all: number | null): HostAmount {
  if (free === null || all === null) return { name, amount: "unknown", of: "", usedRatio: null };
  return {
    name,
    amount: bytesText(free),
    of: `of ${bytesText(all)} free`,
    usedRatio: 1 - free / all,
  };
}
