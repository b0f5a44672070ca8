import { advise, type Remedy, type RemedyStep } from "./remedy-step.ts";

interface Advice {
  readonly action: string;
  readonly drainAdvice?: "drain" | "keep_drained" | undefined;
}

/** Without the field, the documented convention applies: a sentence that starts with "Drain", or `ringrift accept`. */
export function drainAdviceOf({ action, drainAdvice }: Advice): Advice["drainAdvice"] {
  if (drainAdvice !== undefined) return drainAdvice;
  if (/^Drain\b|\. Drain\b/.test(action)) return "drain";
  return /\bringrift accept\b/.test(action) ? "keep_drained" : undefined;
}

/** The steps of an action, one per sentence. */
export function parseUserAction(fault: Advice): Remedy {
  const sentences = fault.action
    .replace(
      /(?<=\bDrain the node(?: when convenient)?)(?:, then|,| and) (\w)|; (?=if )(\w)/g,
      (_, next?: string, other?: string) => `. ${(next ?? other ?? "").toUpperCase()}`,
    )
    .split(/(?<=\.) (?=[A-Z](?:[^`]*`[^`]*`)*[^`]*$)/)
    .filter((text) => text !== "");
  const drainAt = sentences.findIndex((text) => /^Drain\b/.test(text));
  const isDrainImplied = drainAt < 0 && fault.drainAdvice === "drain";
  const steps = sentences.map((text, index) =>
    parseStep(text, isDrainImplied || (drainAt >= 0 && index > drainAt)),
  );
  return isDrainImplied ? [advise.drain(), ...steps] : steps;
}

const remark = /^(?:If|Otherwise|No action|This is)\b/;
/** They remove a node or server, so they must never be offered before that is certain. */
const removal = /\bringrift (?:retire|forget|servers (?:replace|remove|reset))\b/;

/** A sentence that forbids its command, or whose command can end jobs. */
const unsafe =
  /\b(?:never|not|don't|avoid)\b[^`]*`|`[^`]*\b(?:reboot|shutdown|poweroff|halt|reset|rm|p?kill|scancel|requeue|delete)\b[^`]*`/i;

function parseStep(text: string, isAfterDrain: boolean): RemedyStep {
  if (/^Drain\b/.test(text)) return { type: "drain", text };
  if (/\bringrift accept\b/.test(text)) return { type: "accept", text };
  if (remark.test(text) || removal.test(text)) return advise.note(text);
  if (/\bringrift undrain\b/.test(text)) return { type: "undrain", text };
  if (isAfterDrain && /^Reboot\b/.test(text))
    return { type: "reboot", text: text.replace(/^Reboot it\b/, "Reboot the node") };
  if (isAfterDrain) return /^Reset\b/.test(text) ? advise.resetGpu(text) : advise.service(text);
  const [, command] = /`([^`]+)`/.exec(text) ?? [];
  if (command === undefined || unsafe.test(text) || command.startsWith("ringrift validate "))
    return advise.task(text);
  return advise.task(text.replace(/^([^`]*): `[^`]+`\.?$/, "$1:"), command);
}
