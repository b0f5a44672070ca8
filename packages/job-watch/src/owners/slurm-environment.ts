// core: pure

/** What Slurm tells the processes of a job. */
export interface SlurmEnvironment {
  /** Null in a process that no job started. */
  readonly jobId: string | null;
  readonly jobName: string;
  /** `JOB_TASK`, for a task of a job array. */
  readonly arrayId?: string;
  readonly hasGpus?: true;
  /** Submitted with `--open-mode=append`. */
  readonly appendsOutput?: true;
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
  const arrayId = `${values.get("SLURM_ARRAY_JOB_ID")}_${values.get("SLURM_ARRAY_TASK_ID")}`;
  const hasGpus = ["SLURM_JOB_GPUS", "SLURM_STEP_GPUS"].some((name) => values.get(name));
  return {
    ...(/^\d{1,20}_\d{1,20}$/.test(arrayId) && { arrayId }),
    ...(hasGpus && { hasGpus }),
    ...(values.get("SLURM_OPEN_MODE") === "a" && { appendsOutput: true }),
    jobId: /^\d{1,20}$/.test(jobId) ? jobId : null,
    jobName: values.get("SLURM_JOB_NAME") ?? "",
  };
}
