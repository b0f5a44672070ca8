import { signal } from "@preact/signals";
import type { LiveHome } from "@ringrift/protocol";
import type { NextStep } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { link } from "../address.ts";
import { Advice } from "../advice.tsx";
import { CommandLine } from "../copy-button.tsx";
import { remember, remembered } from "../storage.ts";

const storageKey = "ringrift-steps-done";
/** Names of the steps that this browser has seen done, or whose user does not want them. */
const ticked = signal(remembered(storageKey).split(" "));

function tick(name: string): void {
  if (ticked.value.includes(name)) return;
  ticked.value = [...ticked.value, name];
  remember(storageKey, ticked.value.join(" "));
}

/** What to do after the first start; nothing once all is done. @param isFolded while a fault comes first */
export function Steps({
  steps,
  isFolded,
}: {
  steps: LiveHome["steps"];
  isFolded: boolean;
}): JSX.Element | null {
  // That a job has shown its steps stays true after its end.
  const hasJob = steps.some(({ name, isDone }) => name === "job" && isDone);
  useEffect(() => {
    if (hasJob) tick("job");
  }, [hasJob]);
  const open = steps.filter(({ name, isDone }) => !isDone && !ticked.value.includes(name));
  if (open.length === 0) return null;
  const done = steps.filter((step) => !open.includes(step));
  return (
    <section class="card steps" aria-labelledby="steps">
      <div class="head">
        <h2 id="steps">Next steps</h2>
        <span class="dim right">
          {done.length} of {steps.length} done
        </span>
      </div>
      <ol>
        {done.map(({ name, title, isDone }) => (
          <li key={name} class="done">
            <span class="number" role="img" aria-label={isDone || name === "job" ? "done" : "skipped"}>
              {isDone || name === "job" ? "✓" : "–"}
            </span>
            {title}
          </li>
        ))}
        {open.map((step, index) => (
          <li key={step.name}>
            <details name="step" open={index === 0 && !isFolded}>
              <summary>
                <span class="number">{done.length + index + 1}</span>
                {step.title}
              </summary>
              {step.name === "message" ? <ChooseReceivers /> : <StepText step={step} />}
              {step.name !== "watch" && (
                <button type="button" class="link dim" onClick={() => tick(step.name)}>
                  Skip this step
                </button>
              )}
            </details>
          </li>
        ))}
      </ol>
    </section>
  );
}

function ChooseReceivers(): JSX.Element {
  return (
    <div class="todo">
      <p class="dim">No receivers are configured. Send notifications to email, Slack, PagerDuty and more.</p>
      <p>
        <a class="button main" href={link(["messages"])}>
          Configure notifications
        </a>
      </p>
    </div>
  );
}

export function StepText({ step: { text, commands } }: { step: NextStep }): JSX.Element {
  return (
    <div class="todo">
      <p class="dim">
        <Advice text={text} />
      </p>
      {commands.map(({ label, command }) => (
        <CommandLine key={command} command={command} label={label} />
      ))}
    </div>
  );
}
