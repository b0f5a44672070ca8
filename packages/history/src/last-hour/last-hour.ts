// core: pure
import type { GpuHourAnswer, NodeHour, NodeReport } from "@ringrift/protocol";
import { hourSeconds } from "./hour-table.ts";
import { checkNames, NodeRuns } from "./node-runs.ts";

/** As many as a server knows. */
const maxNodes = 10_000;
/** An older rate is of a check that no longer runs. */
const currentSeconds = 120;

/**
 * Every value that the checks of GPUs, CPU, memory, disks and network took in the last hour, in memory. `wallSeconds` is the
 * server's clock, in seconds since 1970, and so are all times that it gives.
 *
 * Each run of a check is one entry, at most one a second. An entry is null where the check had no value.
 * Values of GPUs are whole numbers, the use of CPU and memory has four decimals, and rates have three
 * digits.
 *
 * Rates leave out what lies over another device: partitions, RAID, LVM, bonds, VLANs, bridges, and IP over
 * InfiniBand where the ports are counted. The first run after the start of an agent has no rate.
 */
export class LastHour {
  readonly #nodes = new Map<string, NodeRuns>();

  /** Takes a report as it comes. One that comes twice or too late adds nothing. */
  take(node: string, report: NodeReport, wallSeconds: number): void {
    const isWanted = (): boolean =>
      report.gpus !== undefined || report.checks.some(({ check }) => checkNames.includes(check));
    if (!this.#nodes.has(node) && this.#nodes.size < maxNodes && isWanted())
      this.#nodes.set(node, new NodeRuns());
    this.#nodes.get(node)?.take(report, wallSeconds);
  }

  /** Forgets all other nodes, and those that have not reported for an hour. */
  keepOnly(nodes: ReadonlySet<string>, wallSeconds: number): void {
    for (const [node, { clock }] of this.#nodes)
      if (!nodes.has(node) || clock.receivedAt < wallSeconds - hourSeconds) this.#nodes.delete(node);
  }

  /** @param since only what was taken after this time */
  of(node: string, wallSeconds: number, since = 0): Omit<NodeHour, "schema"> {
    const runs = this.#nodes.get(node) ?? new NodeRuns();
    const after = Math.max(since, wallSeconds - hourSeconds);
    return { node, gpus: runs.gpus.after(after, wallSeconds), host: runs.hostAfter(after) };
  }

  /** Use and temperature of each GPU, one value a minute. */
  gpuMinutes(node: string, wallSeconds: number): GpuHourAnswer["gpus"] {
    return this.#nodes.get(node)?.gpus.byMinute(wallSeconds) ?? [];
  }

  /** Bytes per second as of the last run; null where that is unknown. */
  rate(node: string, name: "diskRate" | "networkRate", wallSeconds: number): number | null {
    return this.#nodes.get(node)?.newest(name, wallSeconds - currentSeconds) ?? null;
  }
}
