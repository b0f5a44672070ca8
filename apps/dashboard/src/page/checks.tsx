import { stateTone } from "@ringrift/presentation/internal";
import type { NamedCheck } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { Sign } from "./sign.tsx";

/** The checks of a node, each with what it found. */
export function CheckList({ checks }: { checks: readonly NamedCheck[] }): JSX.Element {
  return (
    <dl class="checks">
      {checks.map(({ name, state, text }) => (
        <div key={name}>
          <dt>
            <Sign tone={stateTone(state)} /> {name}
          </dt>
          <dd class="dim">{text}</dd>
        </div>
      ))}
    </dl>
  );
}
