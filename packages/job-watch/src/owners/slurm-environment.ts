// core: pure

/** What Slurm tells the processes of a job. */
export interface SlurmEnvironment {
  /** Null in a process that no job started. */
  readonly jobId: string | null;
  readonly jobName: string;
  readonly user: string | null;
}

/** Reads a `/proc/PID/environ`, of which the end may be missing. */
export function parseSlurmEnvironment(text: string): SlurmEnvironment {
  const values = new Map<string, string>();
  for (const entry of text.split("\0")) {
    // Only at the first one: a value may hold more of them.
    const equals = entry.indexOf("=");
    if (equals > 0 && entry.startsWith("SLURM_")) values.set(entry.slice(0, equals), entry.slice(equals + 1));
  }
  const jobId = values.get("SLURM_JOB_ID") ?? values.get("SLURM_JOBID") ?? "";
  return {
    jobId: /^\d{1,20}$/.test(jobId) ? jobId : null,
    jobName: values.get("SLURM_JOB_NAME") ?? "",
    user: values.get("SLURM_JOB_USER") ?? null,
  };
}
