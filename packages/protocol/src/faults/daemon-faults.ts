// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

/** Faults of daemons and of the stages of the training pipeline. */
export const daemonFaults = faultsOfPart({
  daemon_crash_loop: {
    title: "Daemon crash loop",
    severity: "warning",
    meaning:
      "A daemon is crashing repeatedly, and the agent has backed off to several minutes between restarts. The severity is critical if the daemon is marked critical.",
    howToTell: "Run `ringrift daemons` on the node to see the restart count.",
    remedy: [advise.task("Check the daemon's logs: ringrift logs DAEMON")],
    jobEffect: "none",
  },
  daemon_not_started: {
    title: "Daemon failed to start",
    severity: "warning",
    meaning:
      "A daemon failed to start because its executable or working directory is missing, or its definition is invalid. The severity is critical if the daemon is marked critical.",
    howToTell: "Run `ringrift daemons` on the node to see the error and the next retry time.",
    remedy: [
      advise.task("Restore the executable or directory; the agent retries within about 1 minute."),
      advise.note("Otherwise, fix the definition in the daemons file."),
    ],
    jobEffect: "none",
  },
  daemon_failed: {
    title: "Daemon failed",
    severity: "warning",
    meaning:
      "A daemon exited with an error and its restart policy does not restart it, or the last run of a scheduled job failed. The severity is critical if the daemon is marked critical.",
    howToTell: "Run `ringrift daemons` on the node to see the exit status.",
    remedy: [advise.task("Check the daemon's logs: ringrift logs DAEMON")],
    jobEffect: "none",
  },
  daemon_impaired: {
    title: "Daemon degraded",
    severity: "warning",
    meaning:
      "A daemon is running, but too many of its health checks are failing or it has produced no output for too long. The thresholds are RINGRIFT_ERROR_RATE_THRESHOLD and RINGRIFT_INACTIVITY.",
    howToTell: "Run `ringrift daemons` on the node to see which threshold was exceeded.",
    remedy: [advise.task("Check the daemon's logs: ringrift logs DAEMON")],
    jobEffect: "none",
  },
  daemon_stuck: {
    title: "Daemon cannot be killed",
    severity: "warning",
    meaning:
      "A daemon process cannot be killed, typically because of a hung driver. The severity is critical if the daemon is marked critical.",
    howToTell: "`ps -eo state,pid,cmd | grep ^D` on the node lists the process.",
    remedy: [advise.drain(), advise.reboot()],
    jobEffect: "none",
  },
  stage_overdue: {
    title: "Pipeline stage overdue",
    severity: "warning",
    meaning: "A pipeline stage has reported no progress, success or new data within its configured timeout.",
    howToTell: "`ringrift pipeline` shows the stage, its node, its source and the age of its last signal.",
    remedy: [advise.task("Check the trainer for this stage.")],
    jobEffect: "none",
  },
  stage_failing: {
    title: "Pipeline stage failing",
    severity: "critical",
    meaning:
      "A pipeline stage failed 5 consecutive times. The severity is warning unless the stage has `pauses: true`.",
    howToTell: "`ringrift pipeline` shows the stage, its node and the error.",
    remedy: [advise.task("Check the trainer output on this node.")],
    jobEffect: "none",
  },
});
