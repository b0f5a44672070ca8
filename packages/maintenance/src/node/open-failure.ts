// core: pure
import { createFault, type Fault } from "@ringrift/protocol";
import {
  advise,
  clip,
  fabricSubject,
  type Validation,
  type ValidationResult,
  validationLimits,
} from "@ringrift/protocol/internal";
import type { MaintenanceRecord } from "./maintenance-record.ts";

type OpenFailure = Pick<MaintenanceRecord, "failure" | "retest">;

const retestSteps = {
  host: "Run `ringrift validate` without --fabric.",
  fabric: "Run `ringrift validate --fabric` with at least 2 other drained nodes.",
};

/**
 * Applies a result to the node's open failure. The host's own tests do not use the cables, and a fabric test does not load
 * the GPUs, so neither clears a failure of the other, or passes while one is open. Either clears what the health checks of a fabric test found.
 */
export function settleFailure(
  before: OpenFailure,
  { fabric }: Pick<Validation, "fabric">,
  result: ValidationResult,
): { readonly open: OpenFailure; readonly result: ValidationResult } {
  const [own, other] = fabric === undefined ? (["host", "fabric"] as const) : (["fabric", "host"] as const);
  const retest = before.failure === undefined ? {} : (before.retest ?? { host: before.failure });
  if (result.outcome === "could_not_test") return { open: {}, result };
  if (result.outcome === "failed") {
    const isOfTest = own === "host" || result.tests.some(({ outcome }) => outcome === "failed");
    return {
      open: { failure: result.summary, retest: isOfTest ? { ...retest, [own]: result.summary } : retest },
      result,
    };
  }
  const failure = retest[other];
  if (failure === undefined) return { open: { failure, retest: undefined }, result };
  return {
    open: { failure, retest: { [other]: failure } },
    result: {
      ...result,
      outcome: "could_not_test",
      summary: clip(
        `The tests passed, but do not cover an earlier failure: ${failure}`,
        validationLimits.text,
      ),
      nextStep: `${retestSteps[other]} To dismiss the failure instead, run \`ringrift accept\` for the node.`,
    },
  };
}

const portRemedy = [
  advise.drain(),
  advise.service("Check the cable, transceivers and switch port of the port that failed."),
  {
    type: "validate",
    text: "After the fix, run `ringrift validate --fabric` with NODE and at least 2 other drained nodes.",
  },
] as const;

export function failureFaults({ failure, retest: { fabric, host } = {} }: OpenFailure): readonly Fault[] {
  if (failure === undefined) return [];
  const other = failure === fabric ? host : failure;
  const kind = "validation_failed";
  return [
    ...(other === undefined ? [] : [createFault(kind, "node", "validation failed", { evidence: other })]),
    ...(fabric === undefined
      ? []
      : [createFault(kind, fabricSubject, "fabric test failed", { evidence: fabric, remedy: portRemedy })]),
  ];
}
