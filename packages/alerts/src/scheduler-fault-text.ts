// core: pure

import { schedulerNames } from "@ringrift/presentation/internal";
import { createFault, type OpenFault, type Scheduler } from "@ringrift/protocol";
import {
  advise,
  conditionSeconds,
  naturalOrder,
  type Remedy,
  withNodeName,
} from "@ringrift/protocol/internal";
import { shortNodeList } from "./outage-text.ts";
import type { Unavailable } from "./service-states.ts";

/** Leaves room for long names in the evidence. */
const maxNamed = 20;

const declare = advise.note(
  "If this is planned, add the reason to `capacity.plannedReasons` in the rules file, or silence the alert with `ringrift silence`.",
);

const remedies: Readonly<Record<Scheduler, Readonly<Record<"outage" | "node" | "group", Remedy>>>> = {
  slurm: {
    outage: [advise.task("Check slurmctld and the leader's connection to it:", "scontrol ping")],
    node: [advise.task("Find the cause in the drain reason and the node's slurmd log."), advise.undrain()],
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
      advise.note("The node returns to service once it is Ready and not cordoned."),
    ],
    group: [
      advise.task("Look for a common cause, such as the network plugin:", "kubectl get nodes"),
      advise.note("Each node returns to service once it is Ready and not cordoned."),
    ],
  },
};

export function outageFault(scheduler: Scheduler, evidence: string): OpenFault {
  const summary = `${schedulerNames[scheduler]} is not responding`;
  const more = { evidence, remedy: remedies[scheduler].outage };
  return { ...createFault("scheduler_unresponsive", `scheduler:${scheduler}`, summary, more), ageSeconds: 0 };
}

/** Without the list of nodes, none is known to be exposed or out of service. */
export function denialFault(scheduler: Scheduler, evidence: string): OpenFault {
  const summary = `${schedulerNames[scheduler]} denies the list of its nodes`;
  const remedy = [advise.task("Restore the servers' permission. To check it:", "ringrift doctor")];
  const more = { evidence, remedy, severity: "warning" } as const;
  return { ...createFault("scheduler_unresponsive", `scheduler:${scheduler}`, summary, more), ageSeconds: 0 };
}

export function outOfServiceFault({ node, scheduler, reason, step }: Unavailable): OpenFault {
  const subject = `scheduler:${scheduler}`;
  const fault =
    step === undefined
      ? createFault(
          "node_out_of_service",
          subject,
          `out of service in ${schedulerNames[scheduler]}: ${reason}`,
          {
            evidence: `Reason: ${reason}`,
            remedy: [...remedies[scheduler].node, declare],
          },
        )
      : {
          ...createFault("node_out_of_service", subject, "stranded: drained, and nothing is working on it", {
            evidence: `Drained for: ${reason}. ${step.reason}`,
            remedy: [
              advise.task("See what it is waiting for:", "ringrift node NODE"),
              advise.validate(),
              advise.undrain(),
              declare,
            ],
          }),
          alertAfterSeconds: conditionSeconds.stranded,
        };
  return { ...withNodeName(fault, node), ageSeconds: 0 };
}

export function capacityFault(
  scheduler: Scheduler,
  subject: string,
  lost: readonly Unavailable[],
  total: number,
): OpenFault {
  const byReason = Map.groupBy(lost, ({ reason }) => reason);
  const reasons = [...byReason.keys()].sort();
  const names = (nodes: readonly Unavailable[] = []): string => nodeList(nodes.map(({ node }) => node));
  const details = reasons.map((reason) => `${names(byReason.get(reason))}: ${reason}`).join("; ");
  const share = `${lost.length} of ${total} ${total === 1 ? "node" : "nodes"}`;
  const summary = `${share} out of service in ${schedulerNames[scheduler]}${reasons.length === 1 ? `: ${reasons[0]}` : ""}`;
  const evidence = `Out of service: ${names(lost)}${reasons.length === 1 ? "" : `. By reason: ${details}`}`;
  const more = { evidence, remedy: [...remedies[scheduler].group, declare] };
  return { ...createFault("nodes_out_of_service", subject, summary, more), ageSeconds: 0 };
}

export function capacityText(share: number, nodes: readonly string[]): string {
  return `${Math.round(share * 100)}% of the GPUs are out of service: ${nodeList(nodes)}. ${declare.text}`;
}

function nodeList(nodes: readonly string[]): string {
  return shortNodeList(nodes.toSorted(naturalOrder), maxNamed);
}
