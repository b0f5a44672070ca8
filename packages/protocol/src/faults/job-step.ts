// core: pure
import type { AdviceStep } from "../api/advice.ts";

type JobStepType = NonNullable<AdviceStep["type"]>;

/** A step that needs no more privileges than the job's owner has. */
export function ownerStep(type: JobStepType, text: string, command: string | null = null): AdviceStep {
  return { type, audience: "owner", text, command };
}

export function operatorStep(type: JobStepType, text: string, command: string | null = null): AdviceStep {
  return { type, audience: "operator", text, command };
}
