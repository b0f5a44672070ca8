import { quotesHardwareError } from "./cuda-error.ts";
import type { DcgmResult, DcgmWarning } from "./dcgm-report.ts";
import { isAboutOptionalPart, saysSkipped } from "./dcgm-skips.ts";

/**
 * - `hardware`: a defect.
 * - `configuration`: a setting is wrong. A hardware test that fails for it has proven nothing.
 * - `inconclusive`: the diagnostic itself went wrong.
 * - `advisory`: the GPU can run workloads.
 */
type WarningKind = "hardware" | "configuration" | "inconclusive" | "advisory";

// The numbers are those of DCGM's dcgm_errors.h.
const severities = { monitor: 1, isolate: 2, unknown: 3, triage: 4, configuration: 5, reset: 6 };
const categories = { configuration: 3, library: 4, cuda: 6, eud: 7, software: 8, thermal: 9, internal: 16 };
const errors = { powerUnreadable: 11, throttling: 43, testDisabled: 48, ncclError: 129 };
/**
 * The test was aborted (47), disabled (48, 117), had no GPUs (82), asks for a retest (130), or could not start because of ECC
 * (55, 60, 61), the power limit (72), the operating mode (74) or the clocks (75, 76).
 */
const notRunErrors: readonly unknown[] = [47, 48, 55, 60, 61, 72, 74, 75, 76, 82, 117, 130];
/** Software findings that leave a passed test complete: CUDA variables, persistence mode, a restored state, and parts that do not apply. */
const harmlessErrors: readonly unknown[] = [28, 29, 68, 77, 78];
const softwareCategories: readonly unknown[] = [
  categories.library,
  categories.cuda,
  categories.software,
  categories.internal,
];

/** The deployment checks of version 3 that concern the hardware. */
const hardwareChecks = /retirement|remap|inforom/;
const zeroSeconds = /thermal violations?\D{1,80}0(?:\.0+)? seconds/i;
/** DCGM's markers for a missing value, taken for a measurement. */
const missingValue = /\b(?:9223372036\d*|14073748835533\d|14073748835532[89]|21474836[34]\d)\b/;
/** Messages that DCGM files under hardware, although they show no defect. */
const toolProblems = [
  // nvbandwidth starts while DCGM's previous test is still running.
  /memory copy utilization/i,
  // The test program crashed.
  /\bXID (?:13|31|43|45)\b/i,
];
/** For releases that report no category. */
const softwareMessages =
  /Error (?:using|calling) \w+ API|API call .{1,80} failed|(?:Couldn't|Cannot) (?:allocate|open library)|CUDA (?:context|device)|internal error|Could not query|Enforced power limit|link width/i;
/** For the same releases: the only warnings with which a hardware test passes. */
const harmlessMessages =
  /persistence|environment variable|restore GPU state|thermal|temperature|throttl|clocks event|single-bit|link (?:width|generation)/i;

export function asksForIsolation({ severity }: DcgmWarning): boolean {
  return severity === severities.isolate;
}

export function isSkipped({ status }: Pick<DcgmResult, "status">): boolean {
  return status === "skip" || status === "not run";
}

export function saysDisabled({ id }: DcgmWarning): boolean {
  return id === errors.testDisabled;
}

/** DCGM prints `Fail` for every kind of warning, and can print `Pass` for a test that did not run, so the status alone proves nothing. */
export function warningKind(warning: DcgmWarning, result: DcgmResult): WarningKind {
  const { text, id, severity } = warning;
  const isFailure = result.status === "fail";
  if (zeroSeconds.test(text)) return "advisory";
  if (quotesHardwareError(text)) return "hardware";
  if (id === errors.ncclError || toolProblems.some((problem) => problem.test(text))) return "inconclusive";
  if (isIncomplete(warning, result)) return "inconclusive";
  if (missingValue.test(text)) return isFailure ? "inconclusive" : "advisory";
  if (severity === undefined) return isFailure ? kindOfFailure(text, result) : "advisory";
  // An error that asks for triage has failed its hardware test, even if the status was overwritten.
  return kindOfCodes(
    warning,
    isFailure || (severity === severities.triage && !result.isSoftware && !harmlessErrors.includes(id)),
  );
}

/** Whether the test did not run to its end. A skip has its own rules, and a failure is judged by its cause. */
function isIncomplete(
  { text, id, category, severity }: DcgmWarning,
  { test, status, isSoftware }: DcgmResult,
): boolean {
  if (isSkipped({ status })) return false;
  if (notRunErrors.includes(id) || (id === errors.powerUnreadable && test === "targeted_power")) return true;
  if (status === "fail" || harmlessErrors.includes(id)) return false;
  // The other deployment findings describe the host, and the hardware tests show whether they matter.
  if (isSoftware) return category === categories.internal;
  if (saysSkipped(text)) return true;
  if (severity === undefined) return !harmlessMessages.test(text) && !isAboutOptionalPart(text);
  return (
    severity === severities.unknown ||
    [...softwareCategories, categories.configuration, categories.eud].includes(category)
  );
}

function kindOfCodes({ id, category, severity }: DcgmWarning, isFailure: boolean): WarningKind {
  if (severity === severities.configuration || category === categories.configuration) return "configuration";
  // A bad library has the severity "isolate", and a running X server "reset".
  const isSoftware = softwareCategories.includes(category);
  if (severity === severities.isolate || severity === severities.reset)
    return isSoftware ? "inconclusive" : "hardware";
  if (!isFailure) return "advisory";
  if (isSoftware || category === categories.eud) return "inconclusive";
  // DCGM only asks to monitor a GPU that throttles under load, but it would slow down a whole training job.
  if (severity === severities.triage || category === categories.thermal || id === errors.throttling)
    return "hardware";
  return severity === severities.monitor ? "advisory" : "inconclusive";
}

/** Without a severity, the test and its message are the only clues. */
function kindOfFailure(text: string, { test, isSoftware }: DcgmResult): WarningKind {
  // Version 4 combines all deployment checks into one.
  if (test === "software") return "inconclusive";
  if (isSoftware && !hardwareChecks.test(test)) return "configuration";
  return softwareMessages.test(text) || saysSkipped(text) ? "inconclusive" : "hardware";
}
