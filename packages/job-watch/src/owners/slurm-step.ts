// core: pure

const maxParents = 32;

/**
 * The process by which Slurm runs the step that a process belongs to; null where none started it. Its title names the job where neither the cgroup
 * nor the environment does.
 *
 * @param status `/proc/PID/status` of the process
 * @param statusOf the same of any other one; empty where it is not to be seen
 */
export function findSlurmStep(status: string, statusOf: (pid: number) => string): number | null {
  let text = status;
  for (let parents = 0; parents < maxParents; parents += 1) {
    const parent = Number(/^PPid:\s+(\d+)/m.exec(text)?.[1] ?? 0);
    if (parent <= 1) return null;
    text = statusOf(parent);
    // Any user can give a process this name.
    if (/^Name:\s+slurmstepd$/m.test(text) && /^Uid:\s+0\s/m.test(text)) return parent;
  }
  return null;
}

/** The number of the job from the title of its step, such as `slurmstepd: [42.0]` or `slurmstepd: [42.batch]`. */
export function jobOfStepTitle(title: string): string | null {
  return /^slurmstepd: \[(\d{1,20})[.+\]]/.exec(title)?.[1] ?? null;
}
