export type { LogFinding, Verdict } from "@ringrift/protocol/internal";
export { describeFinding, type FindingDescription } from "./core/description.ts";
export { type Diagnosis, diagnoseLogs } from "./core/judge/diagnosis.ts";
export type { Role } from "./core/rules/rule.ts";
export { createLogScanner, type LogScan, type LogScanner } from "./core/scan/log-scanner.ts";
export type { ScannedFinding } from "./core/scan/scanned-finding.ts";
