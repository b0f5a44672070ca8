// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

/** Longer than a controller failover, or the time that a booted node needs to register. */
const alertAfterSeconds = 180;

export const schedulerFaults = faultsOfPart({
  scheduler_unresponsive: {
    title: "Scheduler not responding",
    severity: "critical",
    meaning:
      "The leader cannot list the nodes of a Slurm controller or Kubernetes API server that manages monitored nodes. New jobs may not start, and drains, repairs and job restarts are unavailable. A missing permission does not raise this fault.",
    howToTell:
      "Run `scontrol ping` or `kubectl get --raw='/readyz?verbose'` on the leader's host. `ringrift doctor` checks each server's access.",
    remedy: [advise.task("Check the scheduler's control plane, and the leader's connection to it.")],
    jobEffect: "none",
    alertAfterSeconds,
  },
  node_out_of_service: {
    title: "Node out of service",
    severity: "warning",
    meaning:
      "The scheduler stopped starting jobs on the node by itself: Slurm drained it or set it down, for example after a prolog error, an unexpected reboot or an unkillable task, or Kubernetes reports it as NotReady. No other alert explains this.",
    howToTell: "`scontrol show node NODE` or `kubectl describe node NODE` shows the reason.",
    remedy: [advise.task("Check the slurmd or kubelet log on the node."), advise.undrain()],
    jobEffect: "none",
    alertAfterSeconds,
  },
  nodes_out_of_service: {
    title: "Multiple nodes out of service",
    severity: "critical",
    meaning:
      "The scheduler took at least 3 nodes, at least 50% of the nodes, or the last usable node out of service by itself. This alert replaces their individual alerts. Nodes whose alerts are acknowledged or silenced do not count.",
    howToTell: "`sinfo -R` or `kubectl get nodes` lists the nodes.",
    remedy: [advise.task("Look for a common cause, such as a prolog script or the network plugin.")],
    jobEffect: "none",
    alertAfterSeconds,
  },
});

export function isSchedulerFault({ kind }: { readonly kind: string }): boolean {
  return Object.hasOwn(schedulerFaults, kind);
}
