// core: pure
import type { JobAdvice } from "@ringrift/protocol/internal";

/** Why a job is not restarted, and what its owner can change. `%` stands for the obstacle's detail. */
const explanations = {
  no_consent: ["its comment does not allow it"],
  invalid_consent: [
    "the request in its comment is malformed",
    "Use the comment `ringrift:requeue=N`, where N is the number of restarts.",
  ],
  interactive: ["Slurm cannot requeue interactive jobs", "Submit it with sbatch."],
  heterogeneous: ["heterogeneous jobs are not supported", "Submit it as a job with one component."],
  no_requeue: ["requeueing is disabled for it in Slurm", "Submit it with `#SBATCH --requeue`."],
  unverified: [
    "its processes cannot be matched to the Slurm job",
    "Run the ranks as the job's user. Each node needs an agent that is named after its Slurm node.",
  ],
  truncates: [
    "the next attempt could overwrite its output",
    "Submit it with `#SBATCH --open-mode=append`. In the script, redirect output only with `>>` or `tee -a`, and avoid `exec`.",
  ],
  output_unchecked: [
    "its first node % has not confirmed that it appends to its output",
    "Run a rank on the first node, with `MASTER_ADDR` and `MASTER_PORT` in its environment. That node needs an up-to-date agent.",
  ],
  on_hold: [
    "its owner or an administrator has placed a hold on it",
    "To allow restarts, lift the hold with `scontrol release`.",
  ],
  job_limit: [
    "it has reached its restart limit of %",
    "The limit is the lower of N in the comment `ringrift:requeue=N` and the operator's `requeueLimit`. Raise that one.",
  ],
  no_checkpoint: [
    "it was restarted twice without saving a newer checkpoint",
    "Save checkpoints more often, and mark or log them as `ringrift manual log-progress` describes.",
  ],
  required_node: ["its `--nodelist` requires the faulty node %", "Submit it without `--nodelist`."],
  no_spare_node: [
    "it cannot run without the faulty node %",
    "Once it has ended or you have canceled it, submit it to a partition with a spare node, or wait for the repair.",
  ],
  faulty_spare: ["it has no spare node until % has recovered"],
  dependent: [
    "job % depends on it",
    "Unless that job continues its work, submit both again. Slurm has already evaluated the dependency.",
  ],
  chain: [
    "it appears to have queued job %, and would queue it again",
    "Submit successors from outside the job, or at the end of its script.",
  ],
  successor: [
    "job % may already be continuing its work",
    "If that job does other work, submit this one again. Give independent jobs different names and scripts.",
  ],
  too_late: ["it failed more than 2 minutes ago", "Submit it again."],
  rejected: ["%"],
  exit_hidden: [
    "its batch script exited with 0 although the training failed, so Slurm shows it as completed",
    "Submit it again, and pass on the exit code: start the script with `set -eo pipefail`, and use `wait $!` instead of `wait`.",
  ],
  script_continues: [
    "Slurm still shows it as running or completing, long after its ranks exited",
    "If the training has failed, cancel the job and submit it again. Its batch script must then exit with an error.",
  ],
  ended: ["Slurm ended it as %", "Submit it again."],
  purged: [
    "Slurm deleted its record before it could be requeued",
    "Submit it again, and ask an operator to raise `MinJobAge` in slurm.conf.",
  ],
  unconfirmed: [
    "no agent observed that a node fault or a hang stopped all of its training",
    "Check its diagnosis before you submit it again. An error message alone never triggers a restart.",
  ],
  suspected: [
    "its hang is only suspected, so it is restarted only if it fails with a collective timeout",
    "To restart hangs sooner, shorten that timeout, or instrument the script as `ringrift manual training` describes.",
  ],
  not_stopped: [
    "one of its GPUs has failed, but nothing shows that this stopped the training",
    "It may have finished, or its other runs may continue. It is still restarted if its ranks turn out to be waiting. Check its output, and use `scontrol requeue` if it stays stuck.",
  ],
  rank_failed: [
    "a rank exited without a node fault",
    "Check that rank's error. With `srun --kill-on-bad-exit=1`, the other ranks exit too.",
  ],
  invalid_loss: [
    "its loss is NaN or infinite",
    "Resume from a checkpoint that was saved before the loss diverged.",
  ],
  finished: ["its ranks have left the training loop, so it may have finished training"],
  rank_stopped: ["a rank is stopped"],
  stale: ["a node's reports are out of date"],
  progressing: ["some of its ranks are making progress"],
  communicating: ["NCCL RAS shows that its ranks are still launching collectives"],
  ras_pending: ["NCCL RAS is being queried"],
  shared_fault: ["its nodes have a shared storage or network fault"],
  unsaved: ["the diagnosis has not been saved"],
  slow_scheduler: ["Slurm responds too slowly to rule out a cancellation"],
  paused: ["an operator has paused automation"],
  cluster_limit: ["the cluster has reached its limit of 5 restarts in 10 minutes"],
  unfinished: ["too many earlier restarts have not finished"],
  unavailable: ["the servers cannot restart jobs. %"],
} as const satisfies Record<string, readonly [why: string, remedy?: string]>;

export interface Obstacle {
  readonly reason: keyof typeof explanations;
  readonly detail?: string | undefined;
}

export function obstacleText({ reason, detail = "" }: Obstacle): string {
  return explanations[reason][0].replace("%", () => detail.slice(0, 400).replace(/\.$/, ""));
}

export function obstacleAdvice({ reason }: Obstacle): readonly JobAdvice[] {
  return explanations[reason].slice(1).map((text) => ({ text, command: null }));
}
