// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

/** Faults of training jobs, which may run on many nodes. */
export const jobFaults = faultsOfPart({
  job_stuck: {
    title: "Job stuck",
    severity: "critical",
    meaning:
      "A job has completed no steps and shown no GPU, CPU or file activity for 1 minute inside its training loop, or for 3.5 minutes outside it. The timeout is extended for jobs with slow steps or earlier pauses. A run without a scheduler job or a GPU raises only a warning. The job resumes if the cause clears. It is restarted only if the operator and its owner have opted in; see `ringrift manual requeue`.",
    howToTell:
      "`ringrift job ID` lists all ranks and identifies the stalled rank. If py-spy is installed on the nodes, `ringrift job ID --stacks` shows the stack traces of all ranks; see `ringrift manual hangs`.",
    remedy: [advise.task("Inspect the job's ranks:", "ringrift job ID")],
    jobEffect: "none",
    alertAfterSeconds: 2,
  },
  job_may_be_stuck: {
    title: "Job may be stuck",
    severity: "warning",
    meaning:
      "A job is active but has completed no steps for 30 minutes, or for 3 times its longest previous gap, and may be in an infinite loop. For jobs that do not report progress, a stall is inferred from GPU metrics. If one GPU is at 0% utilization for 3 minutes while the others are at 100%, its rank is blocking the job and the alert is critical. If all GPUs are at 100% but draw far less power than usual, all ranks are waiting and no single rank can be identified.",
    howToTell:
      "`ringrift job ID` shows the active ranks, and utilization and power for each GPU. Check the job output for progress. Jobs instrumented with `ringrift.py` report hangs after 1 minute; see `ringrift manual training`.",
    remedy: [advise.task("Inspect the job's ranks:", "ringrift job ID")],
    jobEffect: "none",
    alertAfterSeconds: 2,
  },
  job_crash_loop: {
    title: "Job crash loop",
    severity: "warning",
    meaning:
      "A job was restarted 3 times in a row, and failed each time without reaching a later step or saving a new checkpoint. For a job that does not report steps, each attempt failed within 10 minutes. Preemptions do not count. The job is never killed, and no node is drained.",
    howToTell: "`ringrift job ID` shows the restart count and the cause of each failed attempt.",
    remedy: [advise.task("Stop the job, and fix the cause of its failures:", "ringrift job ID")],
    jobEffect: "none",
    alertAfterSeconds: 2,
  },
  requeue_stalled: {
    title: "Job restart stalled",
    severity: "warning",
    meaning:
      "An automatic job restart in Slurm has not finished after 5 minutes, so the job may be unable to start. Usually a process cannot be killed or an epilog hangs, and the job remains COMPLETING. Otherwise, the leader cannot use Slurm, or cannot make the job wait for a copy that it submitted. The leader keeps trying to finish the restart.",
    howToTell:
      "`squeue --states=COMPLETING` lists the nodes that have not finished. The leader logs errors from Slurm.",
    remedy: [
      advise.task("Check the job in Slurm, and whether its processes can exit:", "scontrol show job ID"),
    ],
    jobEffect: "none",
    alertAfterSeconds: 2,
  },
  job_slow: {
    title: "Job slow",
    severity: "warning",
    meaning:
      "A job's steps have taken at least 20% longer than usual for 3 minutes and 60 steps, and a cause was found: the data loader, CPU contention, a CPU quota, a throttled GPU, or a node fault that began with the slowdown. The job is never stopped, and no node is drained for it.",
    howToTell:
      "`ringrift job ID` shows the current and the usual speed, the cause, and each rank's time in the data loader; see `ringrift manual hangs`.",
    remedy: [advise.task("Inspect the job's ranks:", "ringrift job ID")],
    jobEffect: "none",
    alertAfterSeconds: 2,
  },
  loss_invalid: {
    title: "Invalid loss",
    severity: "warning",
    meaning: "The training loss is NaN or infinite. Further steps will not improve the model.",
    howToTell: "`ringrift job ID` shows the latest loss and when it became invalid.",
    remedy: [
      advise.task(
        "Resume from a checkpoint saved before the loss became invalid, and verify that its weights are finite. Lower the learning rate, or skip the bad data.",
      ),
    ],
    jobEffect: "none",
    alertAfterSeconds: 30,
  },
});
