// core: pure

import type { StageReport } from "@ringrift/protocol";
import { durationText } from "@ringrift/protocol/internal";
import { type StageDefinition, sourceText } from "./stage-definition.ts";
import type { StageMemory } from "./stage-memory.ts";

/**
 * What a node reports of a stage.
 *
 * @param unclear Why nothing is known of its signal now; null while it is known.
 */
export function reportStage(
  definition: StageDefinition,
  memory: StageMemory,
  unclear: string | null,
  nowSeconds: number,
): StageReport {
  const { name, limitHours, from } = definition;
  const limitSeconds = limitHours * 3600;
  const ageOf = (at: number | null): number | null => (at === null ? null : Math.max(0, nowSeconds - at));
  const ages = {
    progress: ageOf(memory.progressAt),
    success: ageOf(memory.successAt),
    "newest data": ageOf(memory.newestDataAt),
  };
  const overdue = Object.entries(ages)
    .filter(([, age]) => age !== null && age > limitSeconds)
    .map(([signal, age]) => `${signal} ${durationText(age ?? 0)} ago`);
  // A stage whose reports never had any of the three signals must not stay healthy for ever.
  const hasNoReports = Object.values(ages).every((age) => age === null);
  const silentSeconds = nowSeconds - memory.firstReportAt;
  if (hasNoReports && silentSeconds > limitSeconds)
    overdue.push(`no progress, success or data in ${durationText(silentSeconds)}`);
  const { failureAt, failure, jobs, step, loss, lossAt = null } = memory;
  const [stepAge, lossAge] = [ageOf(memory.stepAt ?? memory.progressAt), ageOf(lossAt)];
  const { state, reason } = judged(overdue, hasNoReports, unclear, limitSeconds);
  return {
    stage: name,
    state,
    reason: state === "healthy" ? reason : reason + futureFilesNote(memory.scan?.futureFiles ?? 0),
    progressAgeSeconds: ages.progress,
    successAgeSeconds: ages.success,
    dataAgeSeconds: ages["newest data"],
    limitSeconds,
    source: sourceText(from),
    ...(jobs === undefined ? {} : { jobs }),
    ...(step === null || stepAge === null ? {} : { step: { value: step, ageSeconds: stepAge } }),
    ...(loss === undefined || lossAge === null ? {} : { loss: { value: loss, ageSeconds: lossAge } }),
    ...(failureAt === null
      ? {}
      : { failure: { text: failure ?? "", ageSeconds: Math.max(0, nowSeconds - failureAt) } }),
  };
}

/** Explains why a stage is not healthy although `ls -lt` shows a newer file. */
function futureFilesNote(count: number): string {
  return count === 0 ? "" : `; ${count} ${count === 1 ? "file is" : "files are"} dated in the future`;
}

function judged(
  overdue: readonly string[],
  hasNoReports: boolean,
  unclear: string | null,
  limitSeconds: number,
): Pick<StageReport, "state" | "reason"> {
  if (unclear !== null) return { state: "unknown", reason: unclear };
  if (overdue.length > 0)
    return { state: "degraded", reason: `${overdue.join(", ")}; the limit is ${durationText(limitSeconds)}` };
  return hasNoReports
    ? { state: "unknown", reason: "no progress, success or data reported yet" }
    : { state: "healthy", reason: "" };
}
