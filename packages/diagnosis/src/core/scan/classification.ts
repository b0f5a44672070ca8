import { ruleOfCallSite } from "../rules/call-sites.ts";
import { ruleOf } from "../rules/catalog.ts";
import { isReportableClass, ruleOfException } from "../rules/exceptions.ts";
import type { LogLine } from "./log-line.ts";
import { createFinding, excerpt, matchRule, type RuleMatch } from "./rule-match.ts";
import type { ScannedFinding } from "./scanned-finding.ts";
import type { RaisedException } from "./tracebacks.ts";

/** Log levels below "error", in the text that precedes the message. */
const lowLevel =
  /Warning\b|\bWARNING\b|(?<!NCCL )\bWARN\b|\bINFO\b|\bDEBUG\b|\[(?:warn(?:ing)?|info|debug)\]|\bwarning:|(?:^|[\s[:])[WI]\d{3,4} \d\d:|\[[WI] |: [WI] [a-z]+\/|^[WI] [a-z]+\//;
const handled =
  /\b(?:retrying|will retry|retry \d|retry in|skipping|falling back|fall back to|ignoring|ignored|attempting to recover|trying again|non-fatal)\b|\[skip(?:ped)?\]/i;
const advice =
  /\b(?:if you|in case of|to (?:avoid|prevent)|(?:may|might|can|could) (?:cause|lead|result|encounter))\b/i;

function isWarning({ rule, offset }: RuleMatch, { text }: LogLine): boolean {
  const before = text.slice(0, offset);
  if (advice.test(before)) return true;
  return !rule.ignoresLevel && (lowLevel.test(before) || handled.test(text));
}

/** Classifies a line that does not end a traceback. */
export function classifyMessage(line: LogLine, flags: number): ScannedFinding | null {
  const match = matchRule(line, flags);
  if (match === null) return null;
  const finding = createFinding(match, line);
  if (isWarning(match, line)) return match.rule.countsInWarnings ? { ...finding, severity: "warning" } : null;
  return /what\(\):|terminated with exception/.test(line.body) ? { ...finding, severity: "fatal" } : finding;
}

/** Classifies the last line of a traceback. */
export function classifyException(
  exception: RaisedException,
  line: LogLine,
  flags: number,
): ScannedFinding | null {
  const { name, message, reach, location, script } = exception;
  if (!exception.hasTraceback && handled.test(message)) return null;
  const match = matchRule(line, flags);
  // PyTorch adds the rank prefix in its hook for uncaught exceptions.
  const isFatal = reach === "top" || /\[rank\d+\]: /.test(line.text);
  const byClass = ruleOfException(name, message, exception.frames);
  const generic =
    byClass === "exception" && !exception.hasTraceback && !isFatal ? "exception_message" : byClass;
  const isSpecific = match !== null && match.rule.role !== "success";
  const base = isSpecific
    ? createFinding(match, line)
    : {
        rule: generic,
        line: line.number,
        rank: line.rank,
        text: excerpt(line.text, line.text.indexOf(name)),
      };
  const finding = {
    ...base,
    rule: ruleOfCallSite(exception, base.rule),
    ...(location && { location }),
    ...(script && { script }),
    ...(isReportableClass(name) && { exception: name }),
  };
  if (reach === "aside") {
    // A helper thread's OOM or I/O error can explain why the main thread fails next.
    const canExplain = isSpecific && ruleOf(finding)?.role === "cause";
    return canExplain ? { ...finding, severity: "warning" } : null;
  }
  return isFatal ? { ...finding, severity: "fatal" } : finding;
}
