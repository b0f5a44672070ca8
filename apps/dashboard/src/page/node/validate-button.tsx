import type { JSX } from "preact";
import { change } from "../ask.ts";
import { openRequestDialog } from "../request-dialog.tsx";

const verbOf = (isRunning: boolean): string => (isRunning ? "Abort validation" : "Validate");

export function openValidationDialog(node: string, isRunning: boolean): void {
  const verb = verbOf(isRunning);
  openRequestDialog({
    title: `${verb}${isRunning ? " of" : ""} ${node}`,
    verb,
    explanation: isRunning
      ? "Stops the tests. A repair also stops, and leaves the node drained."
      : "Runs GPU load tests, which take several minutes. The node must be idle and, under a scheduler, drained.",
    fields: ["by"],
    send: ({ by = "" }) =>
      change("POST", `v1/nodes/${encodeURIComponent(node)}/validate${isRunning ? "/abort" : ""}`, { by }),
  });
}

/** One button for both actions, so that it keeps the focus when the validation starts. */
export function ValidateButton({ node, isRunning }: { node: string; isRunning: boolean }): JSX.Element {
  return (
    <button type="button" onClick={() => openValidationDialog(node, isRunning)}>
      {verbOf(isRunning)}…
    </button>
  );
}
