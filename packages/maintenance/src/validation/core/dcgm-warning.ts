import type { DcgmResult, DcgmWarning } from "./dcgm-report.ts";

/**
 * - `hardware`: a defect.
 * - `configuration`: a setting is wrong. A hardware test that fails for it has proven nothing.
 * - `inconclusive`: the diagnostic itself went wrong.
 * - `advisory`: the GPU can run workloads.
 */
type WarningKind = "hardware" | "configuration" | "inconclusive" | "advisory";

// The numbers are those of DCGM's dcgm_errors.h.
const severities = { monitor: 1, isolate: 2, triage: 4, configuration: 5, reset: 6 };
const categories = { configuration: 3, library: 4, cuda: 6, eud: 7, software: 8, thermal: 9, internal: 16 };
const throttlingViolation = 43;

/** The deployment checks of version 3 that concern the hardware. */
const hardwareChecks = /retirement|remap|inforom/;
const zeroSeconds = /thermal violations?\D{1,80}0(?:\.0+)? seconds/i;

/** DCGM prints `Fail` for every kind of warning, so the status alone does not indicate a defect. */
export function warningKind({ text, id, category, severity }: DcgmWarning, result: DcgmResult): WarningKind {
  const isFailure = result.status === "fail";
  if (zeroSeconds.test(text)) return "advisory";
  if (severity === undefined) return isFailure ? kindOfFailure(result) : "advisory";
  if (severity === severities.configuration || category === categories.configuration) return "configuration";
  // A bad library has the severity "isolate", and a running X server "reset".
  const isSoftware = category === categories.library || category === categories.software;
  if (severity === severities.isolate || severity === severities.reset)
    return isSoftware ? "inconclusive" : "hardware";
  if (!isFailure) return "advisory";
  if (isSoftware || [categories.cuda, categories.eud, categories.internal].some((each) => each === category))
    return "inconclusive";
  // DCGM only asks to monitor a GPU that throttles under load, but it would slow down a whole training job.
  if (severity === severities.triage || category === categories.thermal || id === throttlingViolation)
    return "hardware";
  return severity === severities.monitor ? "advisory" : "inconclusive";
}

/** Without a severity, the test that failed is the only clue. */
function kindOfFailure({ test, isSoftware }: DcgmResult): WarningKind {
  // Version 4 combines all deployment checks into one.
  if (test === "software") return "inconclusive";
  return isSoftware && !hardwareChecks.test(test) ? "configuration" : "hardware";
}
