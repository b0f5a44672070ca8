import type { JobAdvice } from "@ringrift/protocol";
import type { JSX } from "preact";
import { Advice } from "./advice.tsx";
import { CommandLine } from "./copy-button.tsx";

/** What to do, one step after the other, each with its command. */
export function StepList({ steps }: { steps: readonly JobAdvice[] }): JSX.Element {
  return (
    <ol class="numbered">
      {steps.map(({ text, command }, index) => (
        <li key={text}>
          <span class="number" aria-hidden="true">
            {index + 1}
          </span>
          <div class="todo">
            <p>
              <Advice text={text} />
            </p>
            {command !== null && <CommandLine command={command} />}
          </div>
        </li>
      ))}
    </ol>
  );
}
