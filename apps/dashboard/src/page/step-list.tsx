import type { AdviceStep } from "@ringrift/protocol";
import type { JSX } from "preact";
import { Advice } from "./advice.tsx";
import { CommandLine } from "./copy-button.tsx";
import { StepButton } from "./step-button.tsx";

/** The recommended actions in order, each with its command and button. */
export function StepList({ steps }: { steps: readonly AdviceStep[] }): JSX.Element {
  return (
    <ol class="numbered">
      {steps.map((step, index) => (
        <li key={step.text} aria-current={step.isNext ? "step" : undefined}>
          <span class="number" aria-hidden="true">
            {index + 1}
          </span>
          <div class="todo">
            <p>
              <Advice text={step.text} />
            </p>
            {step.command !== null && <CommandLine command={step.command} />}
            <StepButton step={step} />
          </div>
        </li>
      ))}
    </ol>
  );
}
