import { schedulingText } from "@ringrift/presentation/internal";
import type { Drain } from "@ringrift/protocol";
import { isManagedDrain, type LiveNeed } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { openActionDialog } from "./node-actions/action-dialog.tsx";
import { actionVerbs, drainedOf } from "./node-actions/requests.ts";
import { timeText } from "./words.ts";

interface Props {
  readonly nodes: readonly string[];
  /** Those that the servers know. */
  readonly drains: readonly Drain[];
}

/** Who drained the nodes and what still runs on them, or that their scheduler can still use them. */
export function DrainedText({
  nodes,
  drains,
  schedulable,
}: Props & Pick<LiveNeed, "schedulable">): JSX.Element | null {
  const drained = drainedOf(nodes, drains);
  const text = schedulingText(nodes, { drains: drained, schedulable }, timeText);
  return text === "" ? null : <p class={drained.length === 0 ? "undrained" : ""}>{text}</p>;
}

/** Buttons that drain and undrain nodes. Draining also takes over a drain that automation would end. */
export function DrainButtons({ nodes, drains, canDrain }: Props & { canDrain: boolean }): JSX.Element {
  const drained = drainedOf(nodes, drains);
  const managed = drained.filter(isManagedDrain).map(({ node }) => node);
  const inService = canDrain ? nodes.filter((id) => !drained.some(({ node }) => node === id)) : [];
  const choices = [
    ["drain", [...inService, ...managed]],
    ["undrain", drained.map(({ node }) => node)],
  ] as const;
  return (
    <>
      {choices
        .filter(([, of]) => of.length > 0)
        .map(([order, of], index) => (
          // By its place: a button that changes its word keeps the focus.
          <button key={index} type="button" onClick={() => openActionDialog(order, of)}>
            {order === "drain" && inService.length === 0 ? "Take over drain" : actionVerbs[order]}
            {nodes.length > 1 && ` ${of.length === nodes.length ? "all" : `${of.length} of`} ${nodes.length}`}
            …
          </button>
        ))}
    </>
  );
}
