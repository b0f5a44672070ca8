/** A process that the kernel killed to free memory, or because its memory failed. */
export interface OomKill {
  readonly pid: number;
  /** Its memory cgroup; null if the kernel did not log it. */
  readonly cgroup: string | null;
  /** True if it exceeded its own limit, false if the node ran out of memory. */
  readonly isAtLimit: boolean;
  /** True for an uncorrectable hardware error in one of its pages. */
  readonly isMemoryError?: boolean;
  /** Unix timestamp in seconds. */
  readonly at: number;
}
