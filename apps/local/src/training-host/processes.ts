import type { FileTree } from "./file-tree.ts";
import type { TrainingRun } from "./training-run.ts";

/** A Slurm job with processes on some of the host's GPUs. */
export interface SlurmJob {
  readonly id: number;
  readonly name: string;
  /** The rank on the host's first GPU; 0 unless given. */
  readonly firstRank?: number;
  /** Its ranks say how far they are; without it they say nothing. */
  readonly run?: TrainingRun;
  /** Submitted with `--open-mode=append`. */
  readonly appends?: boolean;
  /** It is unmodified, and prints a step to its output at this interval. */
  readonly loggedStepSeconds?: number;
}

/** Processes that use one GPU: the rank, and its workers. */
const processesOfGpu = 8;
const firstJobPid = 10_000;
const firstOtherPid = 100_000;
/** Who owns the files in which ranks say how far they are. */
const ownUser = process.getuid?.() ?? 1000;
const modelOptions = Array.from({ length: 60 }, (_, layer) => `--model.layers.${layer}.heads=${layer}`);
const modulePaths = Array.from({ length: 40 }, (_, index) => `MODULE_${index}=/opt/modules/${index}/lib`);

export function pidsOfGpu(gpu: number): readonly number[] {
  return Array.from({ length: processesOfGpu }, (_, index) => firstJobPid + gpu * processesOfGpu + index);
}

/** Those that run whatever the jobs do. */
export function writeOtherProcesses(tree: FileTree, count: number): void {
  writeProcess(tree, 1, "systemd", "/sbin/init");
  writeProcess(tree, 2, "kthreadd", "");
  tree.write({ "proc/2/comm": "kthreadd" });
  for (let index = 0; index < count - 2; index += 1)
    writeProcess(tree, firstOtherPid + index, "containerd-shim", "/usr/bin/containerd-shim-runc-v2\0-id");
}

/** The processes of a job on one GPU. */
export function startJob(tree: FileTree, job: SlurmJob, gpu: number, startTicks: number): void {
  for (const pid of pidsOfGpu(gpu)) {
    const command = [
      "/opt/conda/bin/python3",
      "-u",
      "/workspace/pretrain.py",
      `--rank=${gpu}`,
      ...modelOptions,
    ];
    const environment = [
      `SLURM_JOB_ID=${job.id}`,
      `SLURM_JOB_NAME=${job.name}`,
      "SLURM_JOB_USER=ada",
      `SLURM_PROCID=${(job.firstRank ?? 0) + gpu}`,
      ...(job.appends ? ["SLURM_OPEN_MODE=a"] : []),
      ...modulePaths,
    ];
    writeProcess(tree, pid, "python3", command.join("\0"), startTicks);
    tree.write({
      [`proc/${pid}/status`]: `Name:\tpython3\nPid:\t${pid}\nUid:\t${ownUser}\t1000\t1000\t1000`,
      [`proc/${pid}/cgroup`]: `0::/system.slice/slurmstepd.scope/job_${job.id}/step_0/user/task_${gpu}`,
      [`proc/${pid}/environ`]: environment.join("\0"),
    });
  }
  const [pid] = pidsOfGpu(gpu);
  tree.write({ [outputOf(job.id)]: "Starting training", [`proc/${pid}/fdinfo/2`]: "flags:\t0102001" });
  tree.link(`proc/${pid}/fd/3`, `/dev/nvidia${gpu}`);
  tree.link(`proc/${pid}/fd/2`, `${tree.root}/${outputOf(job.id)}`);
}

/** The file that a job's stderr goes to, relative to the host's root. */
export function outputOf(jobId: number): string {
  return `home/ada/slurm-${jobId}.out`;
}

/** A progress line in nanoGPT's format. */
export function stepLine(step: number, stepSeconds: number): string {
  const loss = 2 + 9 / (step + 1) ** 0.25 + 0.02 * Math.sin(step);
  return `iter ${step}: loss ${loss.toFixed(4)}, time ${(stepSeconds * 1000).toFixed(2)}ms, mfu 41.20%\n`;
}

export function endJob(tree: FileTree, gpu: number): void {
  for (const pid of pidsOfGpu(gpu)) tree.remove(`proc/${pid}`);
}

export function writeProcess(
  tree: FileTree,
  pid: number,
  name: string,
  command: string,
  startTicks = 500_000 + pid,
): void {
  tree.write({
    [`proc/${pid}/stat`]: `${pid} (${name}) S 1 ${pid} ${pid} 0 -1 4194304 1 0 0 0 1 1 0 0 20 0 1 0 ${startTicks} 99999 100`,
    [`proc/${pid}/cmdline`]: command,
  });
}
