// core: pure

import { createFault, type LinkState, type OpenFault } from "@ringrift/protocol";
import {
  advise,
  fabricSubject,
  isRebooting,
  type Remedy,
  type Repair,
  remedyOf,
  repairStallSeconds,
  withNodeName,
} from "@ringrift/protocol/internal";

/** Leaves room for the undrain command in the action. */
const maxInspectionSteps = 3;

const absences: ReadonlySet<string> = new Set([
  "node_down",
  "node_shut_down",
  "node_not_back",
  "agent_stopped",
]);

/** A node is expected to be offline during its reboot, and a failed repair has one alert, even if the node stays offline. */
export function withRepairFault(
  faults: readonly OpenFault[],
  link: LinkState,
  repair: Repair | undefined,
  now: number,
): readonly OpenFault[] {
  const last = repair?.steps.at(-1);
  if (repair === undefined || last === undefined) return faults;
  const others = faults.filter(({ kind }) => !absences.has(kind));
  const ageSeconds = Math.max(0, Math.round(now - last.at));
  if (repair.state === "failed" && !faults.some(({ kind }) => kind === "inspection_required")) {
    const [cause] = repair.steps;
    const outcome = repair.isRebootDeclined ? "stopped before the reboot" : `failed at the ${last.step} step`;
    const summary = `${repair.manual ? "manual" : "automatic"} repair ${outcome}`;
    const failure = createFault("repair_failed", "node", summary, {
      evidence:
        cause?.step === "drain" && !repair.manual
          ? `Drained for: ${cause.detail}. ${last.detail}`
          : last.detail,
      // It replaces the alert of an outage after its reboot.
      ...(repair.rebootAt !== undefined &&
        faults.some(({ kind }) => kind === "node_down") && { severity: "critical" }),
      ...fabricRemedy(faults),
    });
    const fault = withNodeName(failure, repair.node);
    // Without a reboot, an outage has its own cause, and its alert may be firing.
    return [{ ...fault, ageSeconds }, ...(repair.rebootAt === undefined ? faults : others)];
  }
  if (!isRebooting(repair) || link === "alive") return faults;
  const summary = `rebooting for ${repair.manual ? "a manual" : "an automatic"} repair`;
  return [{ ...createFault("node_rebooting", "node", summary), ageSeconds }, ...others];
}

/** A repair's own validation cannot clear a failed port. */
function fabricRemedy(faults: readonly OpenFault[]): { readonly remedy?: Remedy } {
  const port = faults.find(({ kind, subject }) => kind === "validation_failed" && subject === fabricSubject);
  if (port === undefined) return {};
  const last = { ...advise.validate(), text: "Then end the repair with a validation:" };
  return { remedy: [...remedyOf(port).filter(({ type }) => type !== "drain"), last] };
}

/** Delays `node_down` after a repair's reboot until the repair has either continued or raised its own alert. */
export function withStallDelay(fault: OpenFault, repair: Repair | undefined): OpenFault {
  if (fault.kind !== "node_down" || repair?.state !== "running") return fault;
  const step = repair.steps.at(-1)?.step;
  if (step !== "validate" && step !== "undrain") return fault;
  return { ...fault, alertAfterSeconds: Math.max(fault.alertAfterSeconds ?? 0, repairStallSeconds + 30) };
}

/** The fault that drains a node, or keeps it drained, after a reboot or expiry has hidden these faults. */
export function inspectionFaults(node: string, hidden: readonly OpenFault[]): readonly OpenFault[] {
  const [first] = hidden;
  if (first === undefined) return [];
  const steps = hidden.flatMap(remedyOf).filter(({ type }) => type === "service" || type === "task");
  const work = [...new Map(steps.map((step) => [step.text, step])).values()].slice(0, maxInspectionSteps);
  const fault = withNodeName(
    createFault("inspection_required", "node", `inspection required: ${first.summary}`, {
      remedy: [
        advise.note("A reboot or expiry only cleared the evidence, so the node must not run jobs."),
        ...(work.length > 0 ? work : [advise.service("Have the hardware inspected.")]),
        advise.undrain(),
      ],
      evidence: `Last reported: ${hidden.map(({ summary }) => summary).join("; ")}`,
    }),
    node,
  );
  return [{ ...fault, ageSeconds: Math.round(first.ageSeconds) }];
}
