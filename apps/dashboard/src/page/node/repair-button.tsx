import type { Repair } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { change } from "../ask.ts";
import { openRequestDialog } from "../request-dialog.tsx";

const pathOf = (node: string): string => `v1/nodes/${encodeURIComponent(node)}/repair`;

export function openRepairDialog(node: string): void {
  openRequestDialog({
    title: `Repair ${node}`,
    verb: "Repair",
    explanation:
      "Drains the node, waits for its jobs to finish, saves a support bundle, reboots it once and validates it. A pass returns it to service, unless it was already drained manually.",
    fields: ["reason", "by"],
    send: (entered, consent) => change("POST", pathOf(node), { ...entered, ...consent }),
  });
}

/** One button for both actions, so that it keeps the focus when the repair starts. */
export function RepairButton({ node, repair }: { node: string; repair: Repair | undefined }): JSX.Element {
  const cancel = (): void =>
    openRequestDialog({
      title: `Cancel the repair of ${node}`,
      verb: "Cancel repair",
      explanation:
        "The node stays drained until you undrain it. A reboot or validation that has already started continues.",
      fields: [],
      send: () => change("POST", `${pathOf(node)}/cancel`, {}),
    });
  const isRunning = repair?.state === "running";
  return (
    <button type="button" onClick={isRunning ? cancel : () => openRepairDialog(node)}>
      {isRunning ? "Cancel repair" : "Repair"}…
    </button>
  );
}
