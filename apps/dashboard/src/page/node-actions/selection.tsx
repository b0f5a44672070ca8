import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { count } from "../words.ts";
import { openActionDialog } from "./action-dialog.tsx";
import { actionVerbs, type NodeAction } from "./requests.ts";

const selection = signal<ReadonlySet<string>>(new Set());
const order = new Intl.Collator("en", { numeric: true });

function select(ids: Iterable<string>): void {
  selection.value = new Set(ids);
}

export function NodeCheckbox({ id }: { id: string }): JSX.Element {
  const isSelected = selection.value.has(id);
  const toggle = (): void =>
    select(isSelected ? [...selection.value].filter((other) => other !== id) : [...selection.value, id]);
  return (
    <input
      type="checkbox"
      class="select"
      aria-label={`Select ${id}`}
      checked={isSelected}
      onChange={toggle}
    />
  );
}

/** @param ids The nodes that match the filters. An action never includes a selected node that they hide. */
export function BulkActions({ ids }: { ids: readonly string[] }): JSX.Element {
  useEffect(() => () => select([]), []);
  const selected = ids.filter((id) => selection.value.has(id));
  const isAll = ids.length > 0 && selected.length === ids.length;
  return (
    <div class="head bulk">
      <label>
        <input
          type="checkbox"
          class="select"
          checked={isAll}
          indeterminate={selected.length > 0 && !isAll}
          onChange={() => select(isAll ? [] : ids)}
        />
        Select all {count(ids.length)}
      </label>
      <span class="dim" aria-live="polite">
        {selected.length > 0 && `${count(selected.length)} selected`}
      </span>
      <div class="acts right">
        {(Object.keys(actionVerbs) as NodeAction[]).map((action) => (
          <button
            key={action}
            type="button"
            disabled={selected.length === 0}
            onClick={() => openActionDialog(action, selected.toSorted(order.compare))}
          >
            {actionVerbs[action]}…
          </button>
        ))}
      </div>
    </div>
  );
}
