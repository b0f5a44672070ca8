// core: pure
import type { JobAdvice } from "@ringrift/protocol";

/** Why a job is not restarted, and what its owner can change. `%` stands for the obstacle's detail. */
const explanations = {
  no_consent: ["its comment does not allow it"],
  invalid_consent: [
    "the request in its comment is malformed",
    "Use the comment `ringrift:requeue=N`, with N from 1 to 3.",
  ],
  interactive: ["Slurm cannot requeue interactive jobs", "Submit it with sbatch."],
  heterogeneous: ["heterogeneous jobs are not supported"],
  no_requeue: ["requeueing is disabled for it in Slurm", "Submit it with `#SBATCH --requeue`."],
  unverified: [
    "its processes cannot be matched to the Slurm job",
    "Run the ranks as the job's user. Each node needs an agent newer than 0.2.0 that is named after its Slurm node.",
  ],
  truncates: [
    "the next attempt could overwrite its output",
    "Submit it with `#SBATCH --open-mode=append`. In the script, redirect output only with `>>` or `tee -a`, and avoid `exec`.",
  ],
  on_hold: [
    "its owner or an administrator has placed a hold on it",
    "To allow restarts, lift the hold with `scontrol release`.",
  ],
  job_limit: ["it has reached its restart limit of %"],
  no_checkpoint: ["it was restarted twice without saving a newer checkpoint"],
  required_node: ["its `--nodelist` requires the faulty node %"],
  no_spare_node: ["it cannot run without the faulty node %"],
  faulty_spare: ["it has no spare node until % has recovered"],
  dependent: ["job % depends on it"],
  chain: [
    "it appears to have queued job %, and would queue it again",
    "Submit successors from outside the job, or at the end of its script.",
  ],
  successor: ["job % may already be continuing its work"],
  too_late: ["it failed more than 2 minutes ago"],
  rejected: ["%"],
  rank_failed: ["a rank exited without a node fault"],
  invalid_loss: ["its loss is NaN or infinite"],
  finished: ["its ranks have left the training loop, so it may have finished training"],
  rank_stopped: ["a rank is stopped"],
  stale: ["a node's reports are out of date"],
  progressing: ["some of its ranks are making progress"],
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
