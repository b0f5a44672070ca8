import type { JobOwner, NodeJob } from "@ringrift/protocol";

/** The processes that a GPU's driver lists, in a vendor-neutral form. */
export interface GpuProcessList {
  readonly busId: string;
  /** The driver reports an error for this GPU, so its list cannot be trusted. */
  readonly hasFault: boolean;
  /** Null if the driver does not report processes. */
  readonly processes: readonly ListedGpuProcess[] | null;
}

interface ListedGpuProcess {
  readonly pid: number;
  /** Executable path or command line. */
  readonly name: string;
  readonly memoryBytes: number | null;
}

/**
 * Groups GPU processes into jobs.
 *
 * @param gpus Null if the driver did not respond.
 * @returns null if the jobs are unknown
 */
export type GpuJobs = (
  gpus: readonly GpuProcessList[] | null,
  signal: AbortSignal,
) => Promise<readonly NodeJob[] | null>;

/** The name that the labels of a pod give its job; null for none, and where they are unknown. */
export type JobOfPod = (pod: JobOwner) => Promise<string | null>;
