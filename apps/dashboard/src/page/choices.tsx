import type { JSX } from "preact";
import { setQuery } from "./address.ts";

/** One of a few, side by side. The address holds the choice under `name`. */
export function Choices(props: {
  name: string;
  label: string;
  of: readonly (readonly [key: string, { readonly name: string }])[];
  chosen: string;
  /** Parameters that a choice replaces. */
  clears?: readonly string[];
}): JSX.Element {
  const { name, chosen, clears = [] } = props;
  const cleared = Object.fromEntries(clears.map((each) => [each, ""]));
  return (
    <fieldset class="choices">
      <legend class="hidden">{props.label}</legend>
      {props.of.map(([key, each]) => (
        <label key={key}>
          <input
            type="radio"
            name={name}
            checked={key === chosen}
            onChange={() => setQuery({ ...cleared, [name]: key })}
          />
          {each.name}
        </label>
      ))}
    </fieldset>
  );
}
