import {
  automationWarnings,
  limitTexts,
  noAutomationText,
  pauseText,
  policyTexts,
} from "@ringrift/presentation/internal";
import type { JSX } from "preact";
import { isUtcPage } from "./address.ts";
import { Advice } from "./advice.tsx";
import { change } from "./ask.ts";
import { summary } from "./live.ts";
import { openRequestDialog } from "./request-dialog.tsx";
import { timeText } from "./words.ts";

const utcText = (at: number): string =>
  `${new Date(at * 1000).toISOString().slice(0, 16).replace("T", " ")} UTC`;

/** On every page, so that a pause is not forgotten. */
export function PauseBanner(): JSX.Element | null {
  const { pause, warnings = [] } = summary.value?.automation ?? {};
  return pause == null ? null : (
    <p class="say">
      {pauseText(pause, isUtcPage.value ? utcText : timeText)} <Advice text={warnings.join(" ")} />{" "}
      <PauseButton isPaused />
    </p>
  );
}

export function AutomationCard(): JSX.Element | null {
  const automation = summary.value?.automation;
  if (automation === undefined) return null;
  const { pause, limits, obstacle } = automation;
  const policies = policyTexts(automation);
  return (
    <section class="card" aria-labelledby="automation">
      <div class="head">
        <h2 id="automation">Automation{pause && " (paused)"}</h2>
        <PauseButton isPaused={pause !== null} />
      </div>
      {policies.length === 0 && <p class="dim">{noAutomationText}.</p>}
      {policies.map((text) => (
        <p key={text}>{text}</p>
      ))}
      {[
        ...(obstacle ? [`${obstacle}, so automation cannot act.`] : []),
        ...automationWarnings(automation),
      ].map((text) => (
        <p key={text} class="warning">
          <Advice text={text} />
        </p>
      ))}
      {limits && (
        <details>
          <summary>Safety limits</summary>
          {limitTexts(limits).map((text) => (
            <p key={text}>{text}</p>
          ))}
        </details>
      )}
    </section>
  );
}

function PauseButton({ isPaused }: { isPaused: boolean }): JSX.Element {
  const verb = isPaused ? "Resume" : "Pause";
  const open = (): void =>
    openRequestDialog({
      title: `${verb} automation`,
      verb,
      explanation: isPaused
        ? "Faulty nodes are drained and jobs are restarted according to the rules file, and paused repairs continue."
        : "No automatic drain, reboot, validation, undrain or job restart starts until you resume. A job restart that has already begun finishes. Alerts and manual repairs continue.",
      fields: isPaused ? [] : ["reason", "by"],
      send: (entered) => change("POST", `v1/automation/${verb.toLowerCase()}`, entered),
    });
  return (
    <button type="button" onClick={open}>
      {verb} automation…
    </button>
  );
}
