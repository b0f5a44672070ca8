import { repairCause, repairTimeline, repairTitle, validationText } from "@ringrift/presentation/internal";
import type { NodeHealth } from "@ringrift/protocol";
import type { Repair } from "@ringrift/protocol/internal";
import { dateTime, signed, wrap } from "./table.ts";
import { validationScreen } from "./validation-screen.ts";

/** The steps of a node's latest repair. Details have their own lines, so that a path is not squeezed into a column. */
export function repairScreen(repair: Repair): string {
  const steps = repairTimeline(repair).flatMap(({ label, state, tone, at, detail }) => [
    `${signed(tone, label.padEnd(17))}  ${state.padEnd(7)}  ${at === null ? "" : dateTime(at)}`.trimEnd(),
    ...(detail === "" ? [] : [wrap(detail, 4)]),
  ]);
  const cause = repairCause(repair).join(", ");
  return [wrap(`${repairTitle(repair)} (${cause})`, 0), ...steps].join("\n");
}

/** @param all Also lists the GPUs of a validation that passed. */
export function latestValidationScreen({ maintenance, link }: NodeHealth, all: boolean): string {
  const { validation, isTestingLocally = false } = maintenance ?? {};
  const local = isTestingLocally && link === "alive" ? ["A local validation is running on this node."] : [];
  if (validation === undefined) return local.join();
  const { startedAt, by, result } = validation;
  const progress =
    link === "alive" ? validationText(validation) : "Progress unknown: the node is not reporting";
  return [
    ...local,
    wrap(`Validation started ${dateTime(startedAt)}${by === "" ? "" : ` by ${by}`}`, 0),
    result === null
      ? progress
      : validationScreen(all || result.outcome !== "passed" ? result : { ...result, gpus: [] }),
  ].join("\n");
}
