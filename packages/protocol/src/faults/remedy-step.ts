// core: pure

/**
 * - `drain`: stop scheduling jobs on the node.
 * - `reset_gpu`, `reboot`: kill the node's jobs, and can destroy evidence. `ringrift repair` replaces them.
 * - `service`: work on the drained node that no command of ours can do, such as a replacement or fsck.
 * - `task`: safe at any time.
 * - `validate`, `undrain`: follow the fix.
 * - `accept`: applies only to an intentional hardware change.
 * - `note`: a conditional step, or background information.
 */
export const remedyStepTypes = [
  "drain",
  "reset_gpu",
  "reboot",
  "service",
  "task",
  "validate",
  "undrain",
  "accept",
  "note",
] as const;

/** `NODE` and `BUS_ID` are placeholders in both the text and the command. */
export interface RemedyStep {
  readonly type: (typeof remedyStepTypes)[number];
  /** One or more sentences. If it ends with a colon, the command completes it. */
  readonly text: string;
  readonly command?: string | undefined;
}
export type Remedy = readonly RemedyStep[];

/** Builds the steps of a remedy. */
export const advise = {
  drain: (when?: "when convenient"): RemedyStep => ({
    type: "drain",
    text: when === undefined ? "Drain the node." : `Drain the node ${when}.`,
  }),
  resetGpu: (text: string = "Reset the GPU."): RemedyStep => ({ type: "reset_gpu", text }),
  reboot: (): RemedyStep => ({ type: "reboot", text: "Reboot the node." }),
  service: (text: string): RemedyStep => ({ type: "service", text }),
  task: (text: string, command?: string): RemedyStep => ({
    type: "task",
    text,
    ...(command !== undefined && { command }),
  }),
  validate: (): RemedyStep => ({
    type: "validate",
    text: "After the fix, test the node:",
    command: "ringrift validate NODE",
  }),
  undrain: (): RemedyStep => ({
    type: "undrain",
    text: "Once the fix is confirmed, return it to service:",
    command: "ringrift undrain NODE",
  }),
  /** @param condition Completes "If …, run `ringrift accept NODE`." */
  accept: (condition: string = "the change is intentional"): RemedyStep => ({
    type: "accept",
    text: `If ${condition}, run \`ringrift accept NODE\`.`,
  }),
  note: (text: string): RemedyStep => ({ type: "note", text }),
} as const;

export function isRestart({ type }: Pick<RenderedStep, "type">): boolean {
  return type === "reset_gpu" || type === "reboot";
}

interface RenderedStep {
  readonly type?: string | undefined;
  readonly text: string;
  readonly command?: string | null | undefined;
}

/** Steps as one paragraph, which is the `action` of a fault. Events have only this text, so a drain must remain a sentence that starts with "Drain". */
export function remedyText(steps: readonly RenderedStep[]): string {
  return steps.reduce((before, step, index) => {
    const { type, text, command } = step;
    const own = command && text.endsWith(":") ? `${text} \`${command}\`${steps[index + 1] ? "." : ""}` : text;
    const joint = isRestart(step) ? ", then " : type === "service" ? " and " : null;
    if (joint === null || steps[index - 1]?.type !== "drain") return `${before} ${own}`.trimStart();
    const clause = own.replace("the node's", "its").replace("the node", "it");
    return `${before.replace(/\.$/, "")}${joint}${clause.charAt(0).toLowerCase()}${clause.slice(1)}`;
  }, "");
}

/** The fields that are derived from a remedy. */
export function derivedAdvice(remedy: Remedy): {
  readonly action: string;
  readonly drainAdvice?: "drain" | "keep_drained";
} {
  const action = remedyText(remedy);
  if (remedy.some(({ type }) => type === "drain")) return { action, drainAdvice: "drain" };
  return remedy.some(({ type }) => type === "accept") ? { action, drainAdvice: "keep_drained" } : { action };
}

/** A step's advice for a recurrence, reworded for a fault that has recurred. */
export function asRecurred(text: string): string {
  return text.replace(/If the (fault|errors?) recurs?[,:]/, "Because the $1 recurred,");
}
