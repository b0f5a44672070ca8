import type { LiveJob } from "@ringrift/protocol/internal";
import type { HostGpu } from "./hour.ts";

/** GPUs beside one another that do the same work. */
export interface GpuGroup {
  /** `nameless`: they compute, and nobody is known who uses them. `lost`: no work is known of lost GPUs. */
  readonly kind: "jobs" | "validation" | "free" | "nameless" | "unknown" | "lost";
  readonly jobs: readonly LiveJob[];
  readonly gpus: readonly HostGpu[];
}

function kindOf(
  { lostAt, isBusy, isValidating, jobs }: HostGpu,
  known: readonly LiveJob[],
): GpuGroup["kind"] {
  if (known.length > 0) return "jobs";
  if (lostAt !== null) return "lost";
  if (isValidating) return "validation";
  if (isBusy === false) return "free";
  return isBusy === null || jobs === null ? "unknown" : "nameless";
}

/** The GPUs in their order, cut where the work changes. */
export function groupGpus(gpus: readonly HostGpu[], all: readonly LiveJob[]): readonly GpuGroup[] {
  const groups: (GpuGroup & { readonly gpus: HostGpu[] })[] = [];
  for (const gpu of gpus) {
    const jobs = all.filter(({ key }) => gpu.jobs?.includes(key));
    const kind = kindOf(gpu, jobs);
    const last = groups.at(-1);
    const isSame =
      last?.kind === kind && last.jobs.length === jobs.length && last.jobs.every((job) => jobs.includes(job));
    if (isSame) last.gpus.push(gpu);
    else groups.push({ kind, jobs, gpus: [gpu] });
  }
  return groups;
}
