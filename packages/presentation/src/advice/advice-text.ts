import type { AdviceStep } from "@ringrift/protocol";
import { remedyText } from "@ringrift/protocol/internal";

/** The steps that apply to a whole node, so that one mention covers all its faults. */
const nodeStepTypes: ReadonlySet<AdviceStep["type"]> = new Set([
  "drain",
  "wait",
  "save_evidence",
  "repair",
  "reboot",
  "validate",
  "undrain",
] as const);

export function nextStepOf(steps: readonly AdviceStep[]): AdviceStep | undefined {
  return steps.find(({ isNext }) => isNext);
}

/** Until the node is drained, a summary leaves out the routine around the fix. */
export function briefSteps(steps: readonly AdviceStep[]): readonly AdviceStep[] {
  if (!steps.some(({ type }) => type === "drain")) return steps;
  return steps.filter(({ type }) => type !== "save_evidence" && type !== "validate" && type !== "undrain");
}

/** For a further fault of a node: its steps without those that are already shown. */
export function withoutRepeats(
  steps: readonly AdviceStep[],
  shown: readonly AdviceStep[],
): readonly AdviceStep[] {
  return steps.filter((step) =>
    shown.every(({ type, text }) => type !== step.type || !(nodeStepTypes.has(type) || text === step.text)),
  );
}

/** One paragraph, for an interface that shows the next step's command on its own line. */
export function textBesideCommand(steps: readonly AdviceStep[]): string {
  return remedyText(
    steps.map((step) => (step.isNext ? { ...step, text: step.text.replace(/:$/, ".") } : step)),
  );
}

/** One short paragraph that includes its commands. */
export function briefAdvice(steps: readonly AdviceStep[]): string {
  return remedyText(briefSteps(steps));
}
