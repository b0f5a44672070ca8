import { type FaultKind, faultCatalog } from "@ringrift/protocol";
import { type Remedy, remedyText } from "@ringrift/protocol/internal";
import { type FaultRule, unnamed, type Wording } from "./fault-rule.ts";
import { fixedText } from "./fixed-text.ts";
import { gpuDriverRules } from "./gpu-rules/gpu-rules.ts";
import { hostRules } from "./host-rules/host-rules.ts";
import type { LoggedFault } from "./kernel-memory.ts";

export const rules: readonly FaultRule[] = [...hostRules, ...gpuDriverRules];

/** Kinds of faults of the host in the kernel log; each is one series of a metric. */
export const hostFaultNames: readonly string[] = [...new Set(rules.map(({ name }) => name))];

/** The kinds of the catalogue as which they are reported. */
export const hostFaultKinds: readonly FaultKind[] = [...new Set(rules.map(({ kind }) => kind))];

/** The rule by which an open fault was found; undefined for one that another version saved. */
export function ruleOf({ key }: Pick<LoggedFault, "key">): FaultRule | undefined {
  const name = key.split("/", 1)[0];
  return rules.find((rule) => rule.name === name);
}

/** A fault with the name of its rule, and the number of events that its line stands for. */
export type HostFault = LoggedFault & { readonly kind: string; readonly events: number };

const shapes = rules.flatMap((rule) => rule.shapes.map((shape) => ({ rule, shape, text: fixedText(shape) })));
/** No message of the kernel is longer. */
const maxLength = 1024;

/** The fault of the host in a message; null for any other message. */
export function hostFault(whole: string): HostFault | null {
  const message = whole.slice(0, maxLength);
  const found = matchOf(message);
  return found && faultOf(found.rule, found.groups, message);
}

/** The remedy that a message has instead of its rule's, such as one that names a memory module. */
export function ownRemedy(message: string): Remedy | undefined {
  const found = matchOf(message);
  return found?.rule.words?.(found.groups, message).remedy;
}

function matchOf(message: string): { readonly rule: FaultRule; readonly groups: readonly string[] } | null {
  const lower = message.toLowerCase();
  for (const { rule, shape, text } of shapes) {
    // A shape that never runs is never compiled, and takes no memory.
    const match = lower.includes(text) ? shape.exec(message) : null;
    if (match !== null) return { rule, groups: match.slice(1) };
  }
  return null;
}

/** How many lines the kernel says that it left out, and of which kinds; null for any other message. */
export function suppressedLines(
  message: string,
): { readonly kinds: readonly string[]; readonly lines: number } | null {
  const [, writer, lines] = /^(\w+): (\d{1,9}) callbacks suppressed/.exec(message) ?? [];
  if (writer === undefined) return null;
  const kinds = rules.filter(({ limitedBy }) => limitedBy?.includes(writer)).map(({ name }) => name);
  return { kinds, lines: Number(lines) };
}

/** The fault of one rule, for a line that fits another one. */
export function faultByRule(name: string, message: string, own: Wording): HostFault {
  const rule = ruleOf({ key: name });
  if (rule === undefined) throw new Error(`unknown rule ${name}`);
  return faultOf(rule, [], message, own);
}

function faultOf(
  rule: FaultRule,
  groups: readonly (string | undefined)[],
  message: string,
  own: Wording = rule.words?.(groups, message) ?? {},
): HostFault {
  const subject = (own.subject || groups.find((group) => group) || unnamed).slice(0, 64);
  const { severity, remedy } = faultCatalog[rule.kind];
  return {
    kind: rule.name,
    key: `${rule.name}/${subject}`,
    subject,
    severity: own.severity ?? rule.severity ?? severity,
    action: "inspect_hardware",
    reason: message.trim().slice(0, 200),
    advice: remedyText(own.remedy ?? rule.remedy ?? remedy),
    ...(own.summary === undefined ? {} : { summary: own.summary }),
    windowSeconds: rule.windowSeconds,
    needed: own.needed ?? rule.needed ?? 1,
    events: Math.min(Number(rule.events?.exec(message)?.[1]) || 1, 1e9),
  };
}
