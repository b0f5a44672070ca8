import { figureText, logSourceText } from "@ringrift/presentation/internal";
import type { JobProgress } from "@ringrift/protocol";
import type { JSX } from "preact";
import { dataTime } from "../live.ts";

/** Marks a value that comes from the job's log, with its age. */
export function LogSource({
  progress,
  value,
}: {
  progress: JobProgress | null;
  value: "step" | "loss";
}): JSX.Element | null {
  const text = logSourceText(progress, value, dataTime.value);
  const epoch = value === "step" ? progress?.log?.epoch : null;
  return text === "" ? null : (
    <small class="dim value-note">{epoch == null ? text : `epoch ${epoch}, ${text}`}</small>
  );
}

export function UsualRate({ progress }: { progress: JobProgress | null }): JSX.Element | null {
  return progress?.speed ? (
    <small class="dim value-note">usually {figureText(progress.speed.usualStepsPerMinute)}</small>
  ) : null;
}
