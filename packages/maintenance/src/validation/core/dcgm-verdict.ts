import { counted } from "@ringrift/protocol/internal";
import type { DcgmConfig } from "../../config/config-schema.ts";
import { quotesHardwareError } from "./cuda-error.ts";
import { assignBlame } from "./dcgm-blame.ts";
import { type DcgmReport, type DcgmResult, dcgmTestName, parseDcgmReport } from "./dcgm-report.ts";
import { asksForIsolation, isSkipped, saysDisabled, warningKind } from "./dcgm-warning.ts";
import { judgeGpuSpeed, parseGpuSpeed, speedCoverage } from "./gpu-speed.ts";
import { textLines } from "./result-text.ts";
import {
  type Finding,
  failed,
  passed,
  type TestedGpu,
  type ToolOutput,
  untested,
  type Verdict,
  worstProblem,
} from "./verdict.ts";

type Settings = Pick<DcgmConfig, "level" | "allowSkipped">;

/** The level from which each test must appear in the report. */
const requiredFrom = { memory: 2, pcie: 2, diagnostic: 3, memtest: 4 };
/** Separately installed, and reported as skipped otherwise. */
const addOns = ["eud", "cpu_eud", "nccl_tests"];
/** The tests that DCGM's model table leaves out, with the models. For the first three, these vary by release and board. */
const modelSpecific: Readonly<Record<string, RegExp>> = {
  nvbandwidth: /^/,
  memory_bandwidth: /^/,
  pulse: /^/,
  targeted_power: /\bH20\b/,
  pcie: /Quadro RTX [68]000/,
};
const exitCodes = { isolate: 205, diagnosticError: 226 };
const startProblems: Readonly<Record<number, Finding>> = {
  198: untested(
    "DCGM has no test available for these GPUs.",
    "Install the DCGM plugins for the node's CUDA version.",
  ),
  204: untested("DCGM's test program (nvvs) is missing.", "Reinstall DCGM with its diagnostic packages."),
  217: untested(
    "Another DCGM diagnostic is running.",
    "Wait for it to finish, or restart the nvidia-dcgm service.",
  ),
};
const engineStep =
  "Check that the nvidia-dcgm service is running and that `dcgmi discovery -l` lists every GPU. For a host engine elsewhere, set dcgm.host in maintenance.yaml.";
const skipStep =
  "Enable the test with dcgm.args in maintenance.yaml, such as [-p, memory.is_allowed=true]. If this GPU model does not support it, list it in dcgm.allowSkipped.";
const fixStep = "Fix the problem that DCGM reports, then validate again.";

/** Judges `dcgmi diag -j`. A GPU passes only if each test of the level has passed on it. */
export function judgeDcgm(output: ToolOutput, gpus: readonly TestedGpu[], settings: Settings): Verdict {
  const parsed = parseDcgmReport(output.stdout);
  const report = parsed && assignBlame(parsed);
  if (report !== null && isOfAnotherNode(report, gpus))
    return untested(
      "DCGM tested GPUs whose serial numbers are not this node's.",
      "Set dcgm.host in maintenance.yaml to this node's own host engine.",
    );
  const runProblem = judgeRun(output, report);
  if (report === null || report.results.length === 0)
    return runProblem ?? untested("DCGM ran no tests.", engineStep);
  const notOffered = Object.keys(modelSpecific).filter((test) => isNotOffered(test, gpus, report));
  const optional = new Set([...addOns, ...notOffered, ...settings.allowSkipped.map(dcgmTestName)]);
  const isExcused = (result: DcgmResult): boolean =>
    isSkipped(result) && optional.has(result.test) && worstProblem(problemsOf(result))?.outcome !== "failed";
  const results = report.results.filter((result) => !isExcused(result));
  const required = new Set(
    [
      ...Object.entries(requiredFrom).flatMap(([test, level]) => (level <= settings.level ? [test] : [])),
      ...results.filter(({ scope }) => scope !== "other").map(({ test }) => test),
    ].filter((test) => !optional.has(test)),
  );
  const owned = gpus.map((gpu) => {
    const own = results.filter((result) => concerns(result, gpu, gpus, report));
    return { gpu, own, speed: parseGpuSpeed(own.map(infoOf).join("\n")) };
  });
  const measured = owned.map(({ gpu, speed }) => ({ ...gpu, ...speed }));
  const unowned = results.filter(
    (result) => !result.isCollateral && !owned.some(({ own }) => own.includes(result)),
  );
  const nodeProblem = worstProblem([...unowned.flatMap(problemsOf), ...(runProblem ? [runProblem] : [])]);
  const byGpu = owned.map(({ gpu, own, speed }) => {
    const finding = judgeGpu(own, required, settings.level);
    const slowness = judgeGpuSpeed({ ...gpu, ...speed }, measured);
    const isCause = own.some((result) => !result.isCollateral && problemsOf(result).length > 0);
    return {
      index: gpu.index,
      isCause,
      ...(finding.outcome === "failed" ? finding : (slowness ?? finding)),
    };
  });
  const gpuProblem = worstProblem(byGpu.toSorted((a, b) => Number(b.isCause) - Number(a.isCause)));
  const affected = byGpu.filter(({ outcome }) => outcome === gpuProblem?.outcome).length;
  const subject = `GPU ${gpuProblem?.index}${affected > 1 ? ` and ${affected - 1} more` : ""}`;
  const named = gpuProblem && { ...gpuProblem, summary: `${subject}: ${gpuProblem.summary}` };
  const problem = named?.outcome === "failed" ? named : (nodeProblem ?? named);
  return {
    ...(problem ??
      passed(
        `Level ${settings.level} diagnostics passed on ${counted(gpus.length, "GPU")}. ${speedCoverage(measured)}`,
      )),
    speeds: new Map(owned.map(({ gpu, speed }) => [gpu.index, speed])),
    notes: [
      ...(settings.level === 1 ? ["Level 1 checks only the software and puts no load on the GPUs."] : []),
      ...report.results
        .filter((result) => !results.includes(result))
        .map(({ test }) =>
          notOffered.includes(test)
            ? `The ${test} test was skipped: DCGM offers it only for some GPU models.`
            : `The optional ${test} test was skipped.`,
        ),
      ...results.filter((result) => problemsOf(result).length === 0).flatMap(complaintsOf),
    ],
    // A problem of the whole node clears no GPU.
    ...(problem === named && { gpus: new Map(byGpu.map((gpu) => [gpu.index, gpu])) }),
  };
}

function judgeRun({ code, stdout, stderr }: ToolOutput, report: DcgmReport | null): Finding | undefined {
  const warnings = report?.results.flatMap((result) => result.warnings) ?? [];
  // The exit code only repeats a warning's severity, and the warning has been judged by its cause.
  if (code === exitCodes.isolate && !warnings.some(asksForIsolation))
    return failed(`DCGM reports that a GPU must be isolated. ${report?.runtimeError ?? ""}`);
  const known = startProblems[code ?? 0];
  if (known !== undefined) return known;
  const [message] = textLines(`${stdout.split("{", 1)[0]}\n${stderr}`);
  if (report === null)
    return untested(
      `dcgmi printed no readable diagnostic report (exit code ${code}). ${message ?? ""}`,
      `DCGM 3 or 4 is required. ${engineStep}`,
    );
  if (quotesHardwareError(report.runtimeError ?? ""))
    return failed(`DCGM hit a GPU error. ${report.runtimeError}`);
  if (report.runtimeError !== null)
    return untested(
      `DCGM could not run the diagnostic. ${message === undefined ? "" : `${message}; `}${report.runtimeError}`,
      engineStep,
    );
  const isExplained =
    Object.values(exitCodes).includes(code ?? 0) && report.results.flatMap(complaintsOf).length > 0;
  return code === 0 || isExplained
    ? undefined
    : untested(`dcgmi exited with code ${code}. ${message ?? ""}`, engineStep);
}

/** DCGM gives no other reason for such a skip, and it applies to all GPUs of a model. */
function isNotOffered(test: string, gpus: readonly TestedGpu[], report: DcgmReport): boolean {
  const skips = report.results.filter((result) => result.test === test && isSkipped(result));
  const lacking = gpus.filter((gpu) =>
    skips.some((skip) => skip.scope === "all" || concerns(skip, gpu, gpus, report)),
  );
  const models = new Set(lacking.map(({ name }) => name));
  return (
    skips.length > 0 &&
    skips.every(({ warnings }) => warnings.every(saysDisabled)) &&
    gpus.every((gpu) => lacking.includes(gpu) === models.has(gpu.name)) &&
    (lacking.length > 0 ? lacking : gpus).every(({ name }) => modelSpecific[test]?.test(name))
  );
}

/** A test that was interrupted reports too low a speed. */
function infoOf(result: DcgmResult): string {
  return problemsOf(result).length === 0 ? result.info : "";
}

function isOfAnotherNode({ serials }: DcgmReport, gpus: readonly TestedGpu[]): boolean {
  const known = [...serials.values()].filter((serial) => /^(?!0+$)\w{5,}$/.test(serial));
  return known.length > 0 && gpus.every(({ serial }) => serial !== null && !known.includes(serial));
}

/** DCGM's IDs can differ from nvidia-smi's indexes, so a serial number that identifies one GPU takes precedence. */
function concerns(
  result: DcgmResult,
  gpu: TestedGpu,
  gpus: readonly TestedGpu[],
  { serials }: DcgmReport,
): boolean {
  const { scope, isSoftware } = result;
  if (scope === "other") return false;
  if (scope === "all") return gpus.length === 1 || (isSoftware && problemsOf(result).length === 0);
  return scope.some((id) => {
    const serial = serials.get(id) ?? "";
    const matches = gpus.filter((each) => each.serial === serial);
    return matches.length === 1 ? matches[0] === gpu : id === gpu.index;
  });
}

function judgeGpu(results: readonly DcgmResult[], required: ReadonlySet<string>, level: number): Finding {
  const problem = worstProblem(results.flatMap(problemsOf));
  if (problem !== undefined) return problem;
  const isLoadTested = results.some(({ isSoftware }) => !isSoftware);
  const [complaint] = results.filter(({ status }) => status !== "pass").flatMap(complaintsOf);
  if (!isLoadTested && complaint !== undefined)
    return untested(`No hardware test ran. ${complaint}`, fixStep);
  const absent = [...required].filter((name) => !results.some(({ test }) => test === name));
  if (absent.length > 0) return untested(`DCGM reported no result for ${absent.join(", ")}.`, engineStep);
  const hasRun = level === 1 ? results.some(({ status }) => status === "pass") : isLoadTested;
  return hasRun ? passed("") : untested("No hardware test ran.", skipStep);
}

function problemsOf(result: DcgmResult): readonly Finding[] {
  const { test, status, isSoftware, warnings } = result;
  if (result.isCollateral)
    return isSoftware || problemsOf({ ...result, isCollateral: false }).length === 0
      ? []
      : [untested(`The ${test} test has no separate result for this GPU.`, fixStep)];
  const given = warnings.length === 0 && status === "fail" ? [{ text: "" }] : warnings;
  const problems = given.flatMap((warning) => {
    const kind = warningKind(warning, result);
    if (kind === "hardware") return failed(`The ${test} test failed. ${warning.text}`);
    const isBlocking =
      kind === "inconclusive" || (kind === "configuration" && !isSoftware && status === "fail");
    return isBlocking ? untested(`The ${test} test was inconclusive. ${warning.text}`, fixStep) : [];
  });
  if (isSkipped(result) && !isSoftware)
    problems.push(untested(`The ${test} test was skipped. ${warnings[0]?.text ?? ""}`, skipStep));
  if (!isSkipped(result) && !["pass", "fail", "warn"].includes(status))
    problems.push(
      untested(
        `The ${test} test has the unknown status "${status}".`,
        "Run `dcgmi diag` on the node and read its report.",
      ),
    );
  return problems;
}

function complaintsOf({ test, status, warnings, isCollateral }: DcgmResult): readonly string[] {
  if (isCollateral) return [];
  if (warnings.length > 0) return warnings.map(({ text }) => text);
  return status === "pass" ? [] : [`The ${test} check reported "${status}".`];
}
