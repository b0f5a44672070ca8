// core: pure
import { createFault, type OpenFault, type Scheduler } from "@ringrift/protocol";
import { advise, type Remedy, schedulerNames, withNodeName } from "@ringrift/protocol/internal";
import { shortNodeList } from "./outage-text.ts";

export interface Removal {
  readonly node: string;
  /** In the scheduler's words. */
  readonly reason: string;
}

const remedies: Readonly<Record<Scheduler, Readonly<Record<"outage" | "node" | "group", Remedy>>>> = {
  slurm: {
    outage: [advise.task("Check slurmctld and the leader's connection to it:", "scontrol ping")],
    node: [advise.task("Find the cause in the node's slurmd log."), advise.undrain()],
    group: [
      advise.task("Look for a common cause, such as a prolog script. List the reasons:", "sinfo -R"),
      advise.note("After the fix, return the nodes to service with `ringrift undrain`."),
    ],
  },
  kubernetes: {
    outage: [
      advise.task("Check the API server and the leader's connection to it:", "kubectl get --raw=/readyz"),
    ],
    node: [
      advise.task("Check the node's kubelet and container runtime:", "kubectl describe node NODE"),
      advise.note("The node returns to service once it is Ready."),
    ],
    group: [
      advise.task("Look for a common cause, such as the network plugin:", "kubectl get nodes"),
      advise.note("Each node returns to service once it is Ready."),
    ],
  },
};

export function outageFault(scheduler: Scheduler, evidence: string): OpenFault {
  const summary = `${schedulerNames[scheduler]} is not responding`;
  const more = { evidence, remedy: remedies[scheduler].outage };
  return { ...createFault("scheduler_unresponsive", `scheduler:${scheduler}`, summary, more), ageSeconds: 0 };
}

export function removalFault(scheduler: Scheduler, { node, reason }: Removal): OpenFault {
  const summary = `taken out of service by ${schedulerNames[scheduler]}: ${reason}`;
  const more = { evidence: `Reason: ${reason}`, remedy: remedies[scheduler].node };
  const fault = createFault("node_out_of_service", `scheduler:${scheduler}`, summary, more);
  return { ...withNodeName(fault, node), ageSeconds: 0 };
}

export function removalGroupFault(
  scheduler: Scheduler,
  subject: string,
  removals: readonly Removal[],
  total: number,
): OpenFault {
  const reasons = [...new Set(removals.map(({ reason }) => reason))].sort().join("; ");
  const share = `${removals.length} of ${total} ${total === 1 ? "node" : "nodes"}`;
  const summary = `${schedulerNames[scheduler]} took ${share} out of service: ${reasons}`;
  const evidence = `Out of service: ${shortNodeList(removals.map(({ node }) => node).sort())}`;
  const more = { evidence, remedy: remedies[scheduler].group };
  return { ...createFault("nodes_out_of_service", subject, summary, more), ageSeconds: 0 };
}
