import type { JSX } from "preact";
import { link, view } from "../address.ts";

/** Switches between the two reports of the Usage page. */
export function ReportTabs(): JSX.Element {
  const isReliability = view.value.path[1] === "reliability";
  return (
    <div class="usage-tabs">
      <a href={link(["usage"])} aria-current={!isReliability}>
        GPU-hours
      </a>
      <a href={link(["usage", "reliability"])} aria-current={isReliability}>
        Reliability
      </a>
      {isReliability && (
        <button type="button" class="right" onClick={() => print()}>
          Print
        </button>
      )}
    </div>
  );
}
