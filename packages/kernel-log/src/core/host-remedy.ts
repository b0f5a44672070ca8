import { lostDriveAdvice } from "@ringrift/probe-kit/internal";
import { startCauses } from "@ringrift/probes-gpu/internal";
import { faultCatalog } from "@ringrift/protocol";
import { type Remedy, remedyText } from "@ringrift/protocol/internal";
import { ownRemedy, rules } from "./host-fault.ts";
import { disableAcs } from "./host-rules/pcie.ts";
import type { LoggedFault } from "./kernel-memory.ts";
import { volumeRemedies } from "./volumes.ts";

const remedies: ReadonlyMap<string, Remedy> = new Map(
  [
    ...rules.map(({ kind, remedy }) => remedy ?? faultCatalog[kind].remedy),
    ...Object.values(startCauses).map(({ remedy }) => remedy),
    ...volumeRemedies,
    lostDriveAdvice,
    disableAcs,
  ].map((remedy) => [remedyText(remedy), remedy]),
);

/**
 * The saved state has only the rendered text of a host fault's remedy, which is the key here.
 * Undefined for a text that another version saved.
 */
export function hostRemedy({ advice, reason }: Pick<LoggedFault, "advice" | "reason">): Remedy | undefined {
  const remedy = remedies.get(advice) ?? ownRemedy(reason);
  return remedy !== undefined && remedyText(remedy) === advice ? remedy : undefined;
}
