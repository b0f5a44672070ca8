// core: pure
import { faultsOfPart } from "./cataloged-fault.ts";
import { advise } from "./remedy-step.ts";

/** Longer than a controller failover, or the time that a booted node needs to register. */
const alertAfterSeconds = 180;

/** How long each observed condition must hold. */
export const conditionSeconds = { exposed: 180, capacity: 300, stranded: 300 } as const;

export const schedulerFaults = faultsOfPart({
  scheduler_unresponsive: {
    title: "Scheduler not responding",
    severity: "critical",
    meaning:
      "The leader cannot list the nodes of a Slurm controller or Kubernetes API server that manages monitored nodes. New jobs may not start, and drains, repairs and job restarts are unavailable. If the scheduler responds but denies the listing, this is a warning.",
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
      "The scheduler starts no jobs on the node, and nobody has declared that as planned work. The scheduler, a health checker or a person may have drained it, or it is down or NotReady. It can also be stranded: automation drained it, and nothing has worked on it for 5 minutes. No other alert explains this.",
    howToTell: "`scontrol show node NODE` or `kubectl describe node NODE` shows the reason.",
    remedy: [advise.task("Check the slurmd or kubelet log on the node."), advise.undrain()],
    jobEffect: "none",
    alertAfterSeconds,
  },
  nodes_out_of_service: {
    title: "Multiple nodes out of service",
    severity: "critical",
    meaning:
      "More than 20% of the GPUs on at least 2 nodes, or the last usable node, are out of service. This alert replaces the individual alerts of those nodes. Planned work does not count, and neither do nodes that still run jobs or whose reboot or repair is advancing. `capacity.criticalShare` in the rules file changes the share.",
    howToTell: "`sinfo -R` or `kubectl get nodes` lists the nodes.",
    remedy: [advise.task("Look for a common cause, such as a prolog script or the network plugin.")],
    jobEffect: "none",
    alertAfterSeconds: conditionSeconds.capacity,
  },
});

export function isSchedulerFault({ kind }: { readonly kind: string }): boolean {
  return Object.hasOwn(schedulerFaults, kind);
}
