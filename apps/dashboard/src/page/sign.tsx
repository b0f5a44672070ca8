import { signs, stateText, stateTone } from "@ringrift/presentation/internal";
import type { StateTone } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import type { Figure } from "./words.ts";

export const outcomeTones = { passed: "ok", failed: "critical", could_not_test: "warning" } as const;

/** A shape beside the colour, for people who do not see that, and a word for those who hear the page. */
export function Sign({ tone }: { tone: StateTone }): JSX.Element {
  return (
    <span class={`sign ${tone}`} role="img" aria-label={tone}>
      {signs[tone]}
    </span>
  );
}

export function State({ state }: { state: string }): JSX.Element {
  const tone = stateTone(state);
  return (
    <span class={`state ${tone}`}>
      <span aria-hidden="true">{signs[tone]}</span> {stateText(state)}
    </span>
  );
}

/** A number with its unit, which is smaller. */
export function Value({ of: [value, unit] }: { of: Figure }): JSX.Element {
  return unit === "" ? (
    <span class="value none">{value}</span>
  ) : (
    <span class="value">
      {value}
      <i>{unit === "%" ? unit : ` ${unit}`}</i>
    </span>
  );
}
