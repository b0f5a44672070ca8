import type { AdviceStep } from "@ringrift/protocol";
import type { JSX } from "preact";
import { openRepairDialog } from "./node/repair-button.tsx";
import { openValidationDialog } from "./node/validate-button.tsx";
import { openActionDialog } from "./node-actions/action-dialog.tsx";

const operations: Partial<
  Record<NonNullable<AdviceStep["type"]>, readonly [string, (nodes: readonly string[]) => void]>
> = {
  drain: ["Drain", (nodes) => openActionDialog("drain", nodes)],
  repair: ["Repair", ([node = ""]) => openRepairDialog(node)],
  validate: ["Validate", ([node = ""]) => openValidationDialog(node, false)],
  undrain: ["Undrain", (nodes) => openActionDialog("undrain", nodes)],
};

/** Nothing for a step that the servers cannot perform. */
export function StepButton({ step: { type, nodes, isNext } }: { step: AdviceStep }): JSX.Element | null {
  const operation = type && operations[type];
  if (operation === undefined || nodes === undefined) return null;
  const [verb, open] = operation;
  return (
    <button type="button" class={isNext ? "step main" : "step"} onClick={() => open(nodes)}>
      {verb} {nodes.length === 1 ? nodes[0] : `${nodes.length} nodes`}…
    </button>
  );
}
