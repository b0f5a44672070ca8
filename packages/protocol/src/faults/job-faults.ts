// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of training jobs, which may run on many nodes. */
export const jobFaults = faultsOfPart({
  job_stuck: {
    severity: "critical",
    meaning:
      "A job has made no step and has shown no work on its GPUs, its processors or its files: for a minute inside its loop, or for 3.5 minutes before, between and after its loops. A job with slow steps, or one that has rested before, gets longer. The job goes on by itself if its cause ends: nothing stops or restarts it.",
    howToTell:
      "`ringrift job ID` shows every rank, and which one the others wait for. On its node, `py-spy dump --nonblocking --pid PID` shows the line of code.",
    action: "Look at its ranks: `ringrift job ID`",
    alertAfterSeconds: 2,
  },
  job_may_be_stuck: {
    severity: "warning",
    meaning:
      "A job is at work, but has made no step for 30 minutes, or for 3 times its longest such stop. It may be in an endless loop. Or a job does not say how far it is, and its GPUs look as if it stood still. Either one GPU has been at 0 % for 3 minutes while the others are at 100 %: then the others wait for its rank, and the alert is critical. Or all GPUs are at 100 % and use far less power than usual: then all ranks wait, and no rank stands out.",
    howToTell:
      "`ringrift job ID` shows which rank works, and load and power of each GPU. The output of the job shows whether its steps go on. With `ringrift.py` in the job, a hang is told after a minute: see `ringrift manual training`.",
    action: "Look at its ranks: `ringrift job ID`",
    alertAfterSeconds: 2,
  },
  loss_invalid: {
    severity: "warning",
    meaning: "The loss of a job is infinite or not a number. From there on, the training learns nothing.",
    howToTell: "`ringrift job ID` shows the last loss, and since when it is invalid.",
    action: "Go back to its last checkpoint, with a lower learning rate or without the bad data.",
    alertAfterSeconds: 30,
  },
});
