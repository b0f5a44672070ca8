import { logRules } from "../rules/catalog.ts";
import { readGpuMemory, toBytes } from "../rules/gpu-memory.ts";
import type { Rule } from "../rules/rule.ts";
import { parseSignal } from "../signals.ts";
import { readSuspect, suspectNode } from "../suspect.ts";
import type { LogLine } from "./log-line.ts";
import type { ScannedFinding } from "./scanned-finding.ts";

const maxTextLength = 400;

/** The bit that marks a line as a candidate for a rule. Rules share the 26 bits between the other line flags. */
export function ruleFlag(index: number): number {
  return 16 << (index % 26);
}

const matchers = logRules.map((rule, index) => ({
  rule,
  flag: ruleFlag(index),
  phrases: rule.phrases.map((phrase) => phrase.toLowerCase()),
}));

export interface RuleMatch {
  readonly rule: Rule;
  /** Where the phrase starts in the line's text. */
  readonly offset: number;
}

/** The first rule that matches, among those whose flag is set. */
export function matchRule({ text, body }: LogLine, flags: number): RuleMatch | null {
  // NVIDIA's driver marks the Xid of a test event.
  if (text.includes(" [SIMULATED]") && text.includes("Xid")) return null;
  const lowerCase = text.toLowerCase();
  for (const { rule, flag, phrases } of matchers) {
    if ((flags & flag) === 0) continue;
    const phrase = phrases.find((candidate) => lowerCase.includes(candidate));
    if (phrase === undefined || rule.unless?.test(body) || rule.when?.test(body) === false) continue;
    return { rule, offset: lowerCase.indexOf(phrase) };
  }
  return null;
}

/** Shortens a long line to the part around `offset`. */
export function excerpt(text: string, offset = 0): string {
  const start = text.length > maxTextLength && offset > maxTextLength - 100 ? offset - 100 : 0;
  const part = text
    .slice(start, start + maxTextLength)
    .toWellFormed()
    .trim();
  return `${start > 0 ? "…" : ""}${part}${start + maxTextLength < text.length ? "…" : ""}`;
}

export function createFinding({ rule, offset }: RuleMatch, line: LogLine): ScannedFinding {
  const groups: Record<string, string | undefined> = {};
  for (const pattern of rule.captures ?? []) Object.assign(groups, pattern.exec(line.text)?.groups);
  const { rank = line.rank, pid = line.pid, host = line.host, size, unit, signalName, ...rest } = groups;
  const numbers = Object.fromEntries(Object.entries(rest).map(([name, value]) => [name, Number(value)]));
  if (size !== undefined && unit !== undefined) numbers.bytes = toBytes(size, unit);
  const signal = signalName === undefined ? null : parseSignal(signalName);
  if (signal !== null) numbers.signal = signal;
  if (rule.id === "gpu_oom") Object.assign(numbers, readGpuMemory(line.body, numbers.bytes ?? 0));
  // NCCL's prefix names the reporter, which is no suspect if it only lost a peer.
  const suspect = readSuspect(line.body) ?? (rule.role === "consequence" ? undefined : suspectNode(host));
  return {
    rule: numbers.otherBytes === undefined ? rule.id : "gpu_occupied",
    line: line.number,
    rank: rank === null ? null : Number(rank),
    text: excerpt(line.text, offset),
    ...(pid !== undefined && { pid: Number(pid) }),
    ...(host !== undefined && { host }),
    ...(suspect && { suspect }),
    ...(Object.keys(numbers).length > 0 && { numbers }),
  };
}
