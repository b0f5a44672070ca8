// core: pure
import type { AdviceStep, Alert, Fault, Scheduler } from "@ringrift/protocol";
import {
  advise,
  isSharedFault,
  jobOfSubject,
  jobText,
  type RemedyStep,
  type Repair,
  shellWord,
} from "@ringrift/protocol/internal";
import { drainCommand } from "../nodes/drain-command.ts";
import { repairStepLabels } from "../nodes/maintenance-text.ts";
import type { ClusterState, NodeState } from "./cluster-state.ts";

/** What a step applies to. */
export interface Target {
  readonly fault: Fault;
  readonly nodes: readonly NodeState[];
  /** Several nodes have the fault, even if the step applies to only one of them. */
  readonly isGroup: boolean;
  readonly cluster: ClusterState;
  readonly reasons: readonly Pick<Alert, "node" | "summary">[];
}

const maxNamed = 3;

/** Empty if there is no node to drain. */
export function drainStep({ text }: RemedyStep, target: Target): AdviceStep[] {
  const { fault, nodes, isGroup, cluster, reasons } = target;
  const tool = canOperate(target) ? "ringrift" : schedulerOf(target);
  if (nodes.length === 0 || (tool === null && cluster.isAlone)) return [];
  const ids = nodes.map(({ id }) => id);
  const command = tool && drainCommand(tool, ids, fault.summary, isSharedFault(fault) ? [] : reasons);
  const named = isGroup ? text.replace("the node", ids.length === 1 ? (ids[0] ?? "") : "the nodes") : text;
  return [{ type: "drain", text: named, command, ...(tool === "ringrift" && { nodes: ids }) }];
}

export function evidenceStep(target: Target): AdviceStep {
  const type = "save_evidence";
  const text = "Save a support bundle before any reset or reboot";
  // Its hosts have no `ringrift` command.
  if (schedulerOf(target) === "kubernetes")
    return { type, text: `${text}. See \`ringrift manual bundle\`.`, command: null };
  const host = sshHostOf(target);
  if (host === null)
    return {
      type,
      text: `${text}: run \`sudo ringrift bundle\` on ${target.isGroup ? "each" : "the"} node.`,
      command: null,
    };
  return { type, text: `${text}:`, command: `ssh ${host} sudo ringrift bundle -o - > ${host}.tar.gz` };
}

/** Only one node of a group is repaired at first, because their fault may have a common cause. */
export function repairStep({ nodes: [node], isGroup }: Target): AdviceStep[] {
  if (node === undefined) return [];
  const steps = "waits for its jobs, saves a support bundle, then reboots and validates it:";
  const text =
    node.drain === undefined
      ? `To fix it, start a repair. This also drains the node, ${steps}`
      : `Repair the node. This ${steps}`;
  return [
    {
      type: "repair",
      text:
        node.repair !== undefined
          ? "Continue the repair now:"
          : isGroup
            ? `Repair one node first, in case the cause is shared. This ${steps}`
            : text,
      command: `ringrift repair ${shellWord(node.id)}`,
      nodes: [node.id],
    },
  ];
}

export function repairProgress(repairing: readonly NodeState[], { nodes, isGroup }: Target): AdviceStep {
  const note = (text: string): AdviceStep => ({ type: "note", text, command: null });
  const isPaused = repairing.every(({ repair }) => repair?.isPaused);
  if (isPaused) return note("The repair is paused until automation is resumed.");
  if (!isGroup) {
    const { manual, steps = [] } = repairing[0]?.repair ?? {};
    const step = repairStepLabels[steps.at(-1)?.step ?? "drain"].toLowerCase();
    return note(`${manual ? "Manual" : "Automatic"} repair is in progress. Current step: ${step}.`);
  }
  const running = repairing.filter(({ repair }) => !repair?.isPaused).map(({ id }) => id);
  if (running.length === nodes.length) return note("A repair is in progress on all of these nodes.");
  return note(`A repair is in progress on ${listText(running)}. The next steps apply to the other nodes.`);
}

/** For one node whose repair is running, but not advancing. */
export function stalledRepairSteps({ steps }: Repair, target: Target): AdviceStep[] {
  const { step = "drain", state, detail = "" } = steps.at(-1) ?? {};
  const stall =
    `The repair has stalled at this step: ${repairStepLabels[step].toLowerCase()}. ${detail}`.trim();
  const next =
    step !== "reboot"
      ? advise.task("Clear what it is waiting for. To stop it instead, run `ringrift repair --cancel NODE`.")
      : advise.task(
          "Find out why the node has not rebooted, or reboot it yourself. The repair then continues.",
        );
  return [
    { type: "note", text: stall, command: null },
    ...(step === "reboot" && state === "waiting" ? repairStep(target) : [filledStep(next, target)]),
  ];
}

/** A step of a remedy with its placeholders filled in. A command that would be incomplete is only mentioned. */
export function filledStep({ type, text, command }: RemedyStep, target: Target): AdviceStep {
  const { fault, nodes, isGroup } = target;
  const node = isGroup ? undefined : nodes[0];
  const job = jobOfSubject(fault.subject);
  const fill = (template: string): string => {
    if (job !== null) return template.replace(/(?<= job )ID$/, () => shellWord(job.id));
    if (node === undefined) return template;
    const named = template.replace(/(?<=[ =])NODE\b/g, () => shellWord(node.id));
    return fault.subject.startsWith("gpu:")
      ? named.replaceAll("BUS_ID", fault.subject.slice("gpu:".length))
      : named;
  };
  const step: AdviceStep = { type, text: fill(text), command: command === undefined ? null : fill(command) };
  if (type === "reboot") return rebootStep(step, target);
  const drained = nodes.flatMap(({ id, drain }) => (drain === undefined ? [] : id));
  const hasButton =
    (type === "undrain" || (type === "validate" && !isGroup && command !== undefined)) &&
    drained.length > 0 &&
    canOperate(target);
  const isIncomplete = node === undefined && job === null && /\bNODE\b/.test(command ?? "");
  return {
    ...step,
    ...(isIncomplete && { text: text.replace(/:$/, () => `: \`${command}\`.`), command: null }),
    ...(hasButton && { nodes: drained }),
  };
}

function rebootStep(step: AdviceStep, target: Target): AdviceStep {
  const { nodes, isGroup } = target;
  const names = [...new Set(nodes.flatMap(({ jobs }) => jobs.map(jobText)))];
  const unnamed = nodes.some(({ drain }) => drain?.jobs) ? "the running jobs" : "";
  const jobs = listText(names) || unnamed;
  const text = isGroup ? step.text.replace("the node", "each node") : step.text;
  const host = sshHostOf(target);
  return {
    ...step,
    text: jobs === "" ? text : `${text} This also terminates ${jobs}.`,
    // Even with one node, the dashboard may be open on a laptop, which must not be rebooted.
    command: host && `ssh ${host} sudo systemctl reboot`,
  };
}

/** Null for a group, and for an ID that ssh or a shell could misread. */
function sshHostOf({ nodes: [node], isGroup }: Target): string | null {
  return node !== undefined && !isGroup && /^\w[\w.-]*$/.test(node.id) ? node.id : null;
}

function schedulerOf({ nodes, cluster }: Target): Scheduler | null {
  return nodes.find(({ scheduler }) => scheduler !== undefined)?.scheduler ?? cluster.scheduler ?? null;
}

/** Whether the servers may drain nodes, and their scheduler knows these. */
function canOperate({ nodes, cluster }: Target): boolean {
  return cluster.remedies !== undefined && nodes.some(({ scheduler }) => scheduler !== undefined);
}

export function listText(names: readonly string[]): string {
  const more = names.length - maxNamed;
  return names.slice(0, maxNamed).join(", ") + (more > 0 ? ` and ${more} more` : "");
}
