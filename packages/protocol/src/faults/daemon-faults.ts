// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";

/** Faults of daemons and of the stages of the training pipeline. */
export const daemonFaults = faultsOfPart({
  daemon_crash_loop: {
    severity: "warning",
    meaning:
      "A daemon crashes so often that the agent waits minutes between restarts. Critical for a critical daemon.",
    howToTell: "`ringrift daemons` on the node shows how often the daemon was restarted.",
    action: "Read its last output: ringrift logs DAEMON",
  },
  daemon_not_started: {
    severity: "warning",
    meaning:
      "A daemon cannot start: its program or working directory is missing, or its definition is wrong. Critical for a critical daemon.",
    howToTell: "`ringrift daemons` on the node shows the error, and when the agent tries again.",
    action:
      "Put the program or folder in its place: the agent finds it within about a minute. Else correct the definition in the daemons file.",
  },
  daemon_failed: {
    severity: "warning",
    meaning:
      "A daemon ended with an error, and its settings do not restart it; or the last run of a job failed. Critical for a critical daemon.",
    howToTell: "`ringrift daemons` on the node shows how the daemon ended.",
    action: "Read its last output: ringrift logs DAEMON",
  },
  daemon_impaired: {
    severity: "warning",
    meaning:
      "A daemon runs, but too many of its health checks fail, or it wrote no output for too long. The limits are RINGRIFT_ERROR_RATE_THRESHOLD and RINGRIFT_INACTIVITY.",
    howToTell: "`ringrift daemons` on the node shows which limit was passed.",
    action: "Read its last output: ringrift logs DAEMON",
  },
  daemon_stuck: {
    severity: "warning",
    meaning:
      "A process of a daemon cannot be killed, as happens when a driver hangs. Critical for a critical daemon.",
    howToTell: "`ps -eo state,pid,cmd | grep ^D` on the node lists the process.",
    action: "Drain the node, then reboot it.",
    drainAdvice: "drain",
  },
  stage_overdue: {
    severity: "warning",
    meaning: "A stage of the pipeline has shown no progress, success or new data for longer than its limit.",
    howToTell: "`ringrift pipeline` shows the stage, its node, its source and the age of its last signal.",
    action: "Look at the trainer of this stage.",
  },
  stage_failing: {
    severity: "critical",
    meaning:
      "A stage of the pipeline failed 5 times in a row. It is a warning unless the stage has `pauses: true`.",
    howToTell: "`ringrift pipeline` shows the stage, its node and the error.",
    action: "Read the trainer's output on this node.",
  },
});
