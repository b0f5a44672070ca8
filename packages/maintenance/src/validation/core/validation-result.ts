import {
  counted,
  type GpuResult,
  gpuNumbers,
  type TestResult,
  type ValidationResult,
  validationLimits,
} from "@ringrift/protocol/internal";
import type { GpuSurvey } from "../../host/occupancy.ts";
import { resultText } from "./result-text.ts";
import {
  type Finding,
  failed,
  passed,
  postponed,
  type TestedGpu,
  untested,
  type Verdict,
  worstProblem,
} from "./verdict.ts";

export interface FinishedTest extends Verdict {
  readonly name: string;
  readonly seconds: number;
  /** False for site tests, which say nothing about individual GPUs. */
  readonly coversGpus: boolean;
}

/**
 * @param problem Concerns the whole node, such as a refusal, an abort or a lost GPU.
 * @param notes From the health checks.
 */
export function validationResult(
  tests: readonly FinishedTest[],
  gpus: readonly TestedGpu[],
  problem?: Verdict,
  notes: readonly string[] = [],
): ValidationResult {
  const named = tests.map((test) => ({ ...test, summary: `${test.name}: ${test.summary}` }));
  const bandwidth = tests.find((test) => test.bandwidth !== undefined)?.bandwidth;
  const overall = worstProblem([...(problem ? [problem] : []), ...named]) ?? withoutProblems(tests);
  return {
    ...bounded(overall),
    ...(overall.mayRetry && { mayRetry: true }),
    ...(notes.length > 0 && { notes: notesOf({ notes }) }),
    tests: tests.map(
      (test): TestResult => ({
        name: test.name,
        ...bounded(test),
        notes: notesOf(test),
        seconds: test.seconds,
      }),
    ),
    gpus: gpus.slice(0, validationLimits.gpus).map((gpu) => gpuResult(gpu, tests, problem)),
    ...(bandwidth && { bandwidth }),
  };
}

/** The result of a validation that did not start. */
export function refusedValidation(summary: string, nextStep: string): ValidationResult {
  return validationResult([], [], untested(summary, nextStep));
}

/** The listed and the missing GPUs. The driver closes gaps in its numbering, so the bus order is used if there are any. */
export function allGpus({ gpus, missing }: GpuSurvey): readonly TestedGpu[] {
  const all = [
    ...gpus,
    ...missing.map((busId) => ({ busId, index: null, uuid: "", serial: null, name: "" })),
  ];
  const numbers = gpuNumbers(all);
  return all.map((gpu) => ({ ...gpu, index: numbers.get(gpu.busId) ?? 0 })).sort((a, b) => a.index - b.index);
}

/** @param before The GPUs that were present when the validation started. */
export function judgePresence(
  { gpus, missing, expected, problem, isHung }: GpuSurvey,
  before: readonly TestedGpu[],
): Verdict | undefined {
  if (problem !== null)
    return (isHung ? postponed : untested)(
      `The state of the GPUs is unknown: ${problem}.`,
      "Run `ringrift scan` on the node to check the driver.",
    );
  const working = gpus.filter(({ fault }) => fault === null);
  const total = Math.max(expected, before.length);
  if (working.length >= total) return undefined;
  const lost = before.filter(({ uuid }) => !working.some((gpu) => gpu.uuid === uuid));
  return {
    ...failed(
      `Only ${working.length} of ${total} expected GPUs are responding${missing.length > 0 ? ` (missing: ${missing.join(", ")})` : ""}.`,
    ),
    gpus: new Map(lost.map(({ index }) => [index, failed("The GPU is not responding.")])),
  };
}

function withoutProblems(tests: readonly FinishedTest[]): Finding {
  if (tests.length === 0)
    return untested("No tests are enabled.", "Enable dcgm or nccl, or add a site test, in maintenance.yaml.");
  const notes = tests.flatMap(notesOf).length;
  const names = tests.map(({ name }) => name).join(", ");
  return passed(
    `${counted(tests.length, "test")} (${names})${notes > 0 ? `, with ${counted(notes, "note")}` : ""}.`,
  );
}

function gpuResult(
  { index, uuid, serial }: TestedGpu,
  tests: readonly FinishedTest[],
  problem: Verdict | undefined,
): GpuResult {
  const findings = tests.filter(({ coversGpus }) => coversGpus).map((test) => gpuFinding(test, index));
  const otherwise = findings.length === 0 ? untested("No GPU test ran.", "") : passed("");
  const { outcome, summary } = bounded(problem?.gpus?.get(index) ?? worstProblem(findings) ?? otherwise);
  const label = (text: string | null): string | null => resultText(text ?? "", validationLimits.name) || null;
  const speed = tests.find(({ speeds }) => speeds !== undefined)?.speeds?.get(index);
  return { index, uuid: label(uuid), serial: label(serial), outcome, summary, ...speed };
}

function gpuFinding({ name, outcome, gpus }: FinishedTest, index: number): Finding {
  const own = gpus?.get(index);
  if (own !== undefined) return { ...own, summary: `${name}: ${own.summary}` };
  if (outcome === "passed") return passed("");
  return untested(
    outcome === "failed" ? `${name} failed without identifying a GPU.` : `No result from ${name}.`,
    "",
  );
}

function bounded({ outcome, summary, nextStep }: Finding): Finding {
  return { outcome, summary: resultText(summary), ...(nextStep && { nextStep: resultText(nextStep) }) };
}

function notesOf({ notes = [] }: Pick<Verdict, "notes">): readonly string[] {
  const all = [...new Set(notes.map((note) => resultText(note)))].filter((note) => note !== "");
  const shown = validationLimits.notes - 1;
  return all.length <= validationLimits.notes
    ? all
    : [...all.slice(0, shown), `${all.length - shown} more notes were omitted.`];
}
