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
import { now, summary } from "./live.ts";
import { openRequestDialog } from "./request-dialog.tsx";
import { silenceDurations } from "./respond.tsx";
import { timeText } from "./words.ts";

const utcText = (at: number): string =>
  `${new Date(at * 1000).toISOString().slice(0, 16).replace("T", " ")} UTC`;

/** On every page, so that a pause is not forgotten. */
export function PauseBanner(): JSX.Element | null {
  const { pause, warnings = [] } = summary.value?.automation ?? {};
  return pause == null ? null : (
    <p class="say">
      {pauseText(pause, isUtcPage.value ? utcText : timeText)} <Advice text={warnings.join(" ")} />{" "}
      <PauseButton verb="Resume" />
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
        {pause?.until !== undefined && <PauseButton verb="Extend" until={pause.until} />}
        <PauseButton verb={pause === null ? "Pause" : "Resume"} />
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

/** @param until The end of the pause to extend. */
function PauseButton({
  verb,
  until = 0,
}: {
  verb: "Pause" | "Extend" | "Resume";
  until?: number;
}): JSX.Element {
  const title = verb === "Extend" ? "Extend pause" : `${verb} automation`;
  const resume = (): void =>
    openRequestDialog({
      title,
      verb,
      explanation:
        "Faulty nodes are drained and jobs are restarted according to the rules file, and paused repairs continue.",
      fields: [],
      send: () => change("POST", "v1/automation/resume", {}),
    });
  const pause = (): void =>
    openRequestDialog({
      title,
      verb,
      explanation:
        "No automatic drain, reboot, validation, undrain or job restart starts until the pause ends. A job restart that has already begun finishes. Alerts and manual repairs continue.",
      fields: ["reason", "by"],
      durations: [
        ["Until resumed", 0],
        ...silenceDurations().filter(([, seconds]) => now.peek() + seconds > until),
      ],
      send: ({ duration, ...entered }) =>
        change("POST", "v1/automation/pause", { ...entered, durationSeconds: Number(duration) || undefined }),
    });
  return (
    <button type="button" onClick={verb === "Resume" ? resume : pause}>
      {title}…
    </button>
  );
}
