import {
  failureIn,
  invalidReport,
  joinRuns,
  lossIn,
  ReportedRuns,
  type TrainerReport,
} from "@ringrift/jobs/internal";
import {
  type JobOwner,
  type NodeRun,
  RingRiftError,
  type SignalState,
  type StageReport,
} from "@ringrift/protocol";
import { definedNames, maxJobsPerStage, nearestName } from "@ringrift/protocol/internal";
import { arrivalTime, type DirectoryScan, rememberScan } from "./directory-freshness.ts";
import { defaultStages, type StageDefinition, sourceText } from "./stage-definition.ts";
import type { PipelineMemory, StageMemory } from "./stage-memory.ts";
import { reportStage } from "./stage-report.ts";

/** How far a trainer's clock may be ahead of ours. */
const clockToleranceSeconds = 300;

export interface Stages {
  /**
   * @param owner Whose job reports; null where that is unknown.
   * @throws RingRiftError `STAGE_UNKNOWN`, or `STAGE_REPORT_INVALID` for data from the future
   */
  record(stage: string, report: TrainerReport, nowSeconds: number, owner?: JobOwner | null): void;
  /** Like `record`, but changes only the progress of the job. Returns false if it has no step yet. */
  recordProgress(stage: string, report: TrainerReport, nowSeconds: number, owner: JobOwner): boolean;
  /** @throws RingRiftError `STAGE_UNKNOWN` */
  definitionOf(stage: string): StageDefinition;
  /** Takes a scan of the stage's directory. `wallSeconds` is the host's clock at `nowSeconds`. */
  recordScan(stage: string, scan: DirectoryScan, nowSeconds: number, wallSeconds: number): void;
  /** The source of the stage's signal does not answer. The next signal ends this. */
  setUnclear(stage: string, reason: string, nowSeconds: number): void;
  /** Takes over other definitions. What is known of stages that stay is kept. */
  define(definitions: readonly StageDefinition[]): void;
  /** The training runs whose ranks report their steps. */
  runs(nowSeconds: number): readonly NodeRun[];
  /** One row for each stage that was ever reported; one never reported is not watched. */
  reports(nowSeconds: number): StageReport[];
  /** One stage overdue: degraded; two or more: unhealthy; none reported: unknown. */
  state(nowSeconds: number): SignalState;
  memory(): PipelineMemory;
  /** Adds the signals of an earlier run that have not been reported again. */
  restore(saved: PipelineMemory): void;
}

/**
 * Ages of every stage's signals. The caller brings the time and the memory of an earlier run.
 *
 * @param file Where the stages are defined, for messages; null for those of the system.
 */
export function createStages(
  definitions: readonly StageDefinition[] = defaultStages,
  memory: PipelineMemory = {},
  file: string | null = null,
): Stages {
  let known: ReadonlyMap<string, StageDefinition> = new Map();
  const seen = new Map(Object.entries(memory));
  const unclear = new Map<string, string>();
  const runs = new ReportedRuns();
  /** Kept apart, so that they can neither delay a stage nor displace its runs. */
  const jobRuns = new ReportedRuns();
  define(definitions);

  function define(next: readonly StageDefinition[]): void {
    known = new Map(next.map((definition) => [definition.name, definition]));
    // The signals of another source would never be renewed.
    for (const { name, from } of next) if (seen.get(name)?.source !== sourceOf(from)) seen.delete(name);
  }

  function definitionOf(stage: string): StageDefinition {
    const definition = known.get(stage);
    if (definition !== undefined) return definition;
    const near = nearestName(stage, [...known.keys()]);
    const meant = near === null ? "" : ` Did you mean ${near}?`;
    throw new RingRiftError(`Stage "${stage}" is not defined; ${definedNames(known.keys())}.${meant}`, {
      code: "STAGE_UNKNOWN",
      nextStep:
        file === null
          ? "Report one of these stages, or define your own with RINGRIFT_STAGES_FILE."
          : `Report one of these stages, or add it to ${file}.`,
    });
  }

  function record(
    stage: string,
    report: TrainerReport,
    nowSeconds: number,
    owner: JobOwner | null = null,
  ): void {
    const { limitHours, from } = definitionOf(stage);
    // Milliseconds given as seconds are far in the future and would count as new for ever.
    if (report.newestDataAt !== undefined && report.newestDataAt > nowSeconds + clockToleranceSeconds)
      throw invalidReport("newestDataAt", `${report.newestDataAt} is in the future`);
    const before = seen.get(stage);
    runs.record(stage, owner, report, nowSeconds, before);
    // A rank that has ended must not make the stage overdue.
    const slowestAt = runs.slowestAt(stage, nowSeconds, Math.min(3600, limitHours * 1800));
    const jobs = owner === null ? before?.jobs : withJob(before?.jobs ?? [], owner);
    const source = sourceOf(from);
    unclear.delete(stage);
    seen.set(stage, {
      firstReportAt: before?.firstReportAt ?? nowSeconds,
      step: report.step ?? before?.step ?? null,
      progressAt: slowestAt ?? before?.progressAt ?? null,
      newestDataAt: report.newestDataAt ?? before?.newestDataAt ?? null,
      ...resultsIn(report, before, nowSeconds),
      ...figuresIn(report, before, nowSeconds),
      ...(source === undefined ? {} : { source }),
      ...(jobs === undefined ? {} : { jobs }),
      ...(before?.scan === undefined ? {} : { scan: before.scan }),
    });
  }

  function recordScan(stage: string, scan: DirectoryScan, nowSeconds: number, wallSeconds: number): void {
    const previous = seen.get(stage)?.scan;
    const newestDataAt = arrivalTime(scan, previous, nowSeconds, wallSeconds);
    record(stage, newestDataAt === null ? {} : { newestDataAt }, nowSeconds);
    const memory = seen.get(stage);
    if (memory !== undefined) seen.set(stage, { ...memory, scan: rememberScan(scan, previous, nowSeconds) });
  }

  function reports(nowSeconds: number): StageReport[] {
    return [...seen].flatMap(([name, stage]) => {
      const definition = known.get(name);
      if (definition === undefined) return [];
      // After a clock was set back, ages count from now on.
      const memory = notAfter(stage, nowSeconds);
      seen.set(name, memory);
      return [reportStage(definition, memory, unclear.get(name) ?? null, nowSeconds)];
    });
  }

  return {
    record,
    recordProgress: (stage, report, nowSeconds, owner) =>
      jobRuns.record(definitionOf(stage).name, owner, report, nowSeconds),
    definitionOf,
    recordScan,
    setUnclear: (stage, reason, nowSeconds) => {
      if (!seen.has(stage)) record(stage, {}, nowSeconds);
      unclear.set(stage, reason);
    },
    define,
    restore: (saved) => {
      for (const [name, old] of Object.entries(saved)) {
        if (old.source !== sourceOf(known.get(name)?.from)) continue;
        const current = seen.get(name);
        const newer = Object.entries(current ?? {}).filter(([, value]) => value !== null);
        const reset = current?.successAt != null && { failuresInARow: 0 };
        seen.set(name, { ...old, ...reset, ...Object.fromEntries(newer), firstReportAt: old.firstReportAt });
      }
    },
    runs: (nowSeconds) => joinRuns(runs.runs(nowSeconds), jobRuns.runs(nowSeconds)),
    reports,
    state: (nowSeconds) => {
      const rows = reports(nowSeconds);
      if (rows.length === 0) return "unknown";
      const overdue = rows.filter((row) => row.state === "degraded").length;
      if (overdue >= 2) return "unhealthy";
      return overdue === 1 ? "degraded" : "healthy";
    },
    memory: () => Object.fromEntries([...seen].filter(([name]) => known.has(name))),
  };
}

/** When the stage last succeeded and failed, and what went wrong. */
function resultsIn(
  report: TrainerReport,
  before: StageMemory | undefined,
  nowSeconds: number,
): Pick<StageMemory, "successAt" | "failureAt" | "failure" | "failuresInARow"> {
  const { successAt = null, failureAt = null, failure, failuresInARow = 0 } = before ?? {};
  if (report.success === false)
    return {
      successAt,
      failureAt: nowSeconds,
      failure: failureIn(report),
      failuresInARow: failuresInARow + 1,
    };
  return {
    successAt: report.success === true ? nowSeconds : successAt,
    failureAt,
    ...(failure === undefined ? {} : { failure }),
    ...(report.success === true || failuresInARow === 0 ? {} : { failuresInARow }),
  };
}

/** The last loss, and when it and the last step came. */
function figuresIn(
  report: TrainerReport,
  before: StageMemory | undefined,
  nowSeconds: number,
): Pick<StageMemory, "stepAt" | "loss" | "lossAt"> {
  const stepAt = report.step === undefined ? before?.stepAt : nowSeconds;
  const loss = lossIn(report) ?? before?.loss;
  const lossAt = report.loss === undefined ? before?.lossAt : nowSeconds;
  return {
    ...(stepAt === undefined ? {} : { stepAt }),
    ...(loss === undefined || lossAt === undefined ? {} : { loss, lossAt }),
  };
}

/** Undefined for reports, as in the files of older versions. */
function sourceOf(from: StageDefinition["from"]): string | undefined {
  return from === undefined ? undefined : sourceText(from);
}

function withJob(before: readonly JobOwner[], job: JobOwner): readonly JobOwner[] {
  const isSame = ({ kind, id }: JobOwner): boolean => kind === job.kind && id === job.id;
  const [last] = before;
  return last !== undefined && isSame(last)
    ? before
    : [job, ...before.filter((one) => !isSame(one))].slice(0, maxJobsPerStage);
}

function notAfter(memory: StageMemory, nowSeconds: number): StageMemory {
  const bounded = (at: number | null): number | null => (at === null ? null : Math.min(at, nowSeconds));
  return {
    ...memory,
    firstReportAt: Math.min(memory.firstReportAt, nowSeconds),
    progressAt: bounded(memory.progressAt),
    successAt: bounded(memory.successAt),
    failureAt: bounded(memory.failureAt),
    newestDataAt: bounded(memory.newestDataAt),
    ...(memory.stepAt === undefined ? {} : { stepAt: Math.min(memory.stepAt, nowSeconds) }),
    ...(memory.lossAt === undefined ? {} : { lossAt: Math.min(memory.lossAt, nowSeconds) }),
  };
}
