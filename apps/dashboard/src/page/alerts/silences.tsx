import { isDrainSilence, isScheduled, silenceText } from "@ringrift/presentation/internal";
import type { SilenceList } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { change, useAnswer } from "../ask.ts";
import { Problem } from "../form.tsx";
import { counted, timeText } from "../words.ts";

/** What nobody hears of for a while, and how to end that. */
export function Silences(): JSX.Element | null {
  const { value } = useAnswer<SilenceList>("v1/silences", 3);
  const [problem, setProblem] = useState("");
  const silences = value?.silences ?? [];
  if (value === null || silences.length === 0) return null;
  const end = async (id: string): Promise<void> => {
    await change("DELETE", `v1/silences/${id}`).then(
      () => setProblem(""),
      (error: Error) => setProblem(error.message),
    );
  };
  return (
    <section class="card" aria-label="Silences">
      <h2>Silences</h2>
      <Problem text={problem} />
      {silences.map((silence) => (
        <p key={silence.id} class="head">
          <span>
            {isScheduled(silence, value.timestamp) ? (
              <>
                <span class="tag">Scheduled</span> {silenceText(silence)} from {timeText(silence.at)}
              </>
            ) : (
              silenceText(silence)
            )}{" "}
            until {timeText(silence.until)}
            {isDrainSilence(silence) && " or until undrained"}
            <span class="dim">
              {silence.by !== "" && `, by ${silence.by}`}
              {silence.reason !== "" && `: ${silence.reason}`}
              {(silence.alerts > 0 || !isScheduled(silence, value.timestamp)) &&
                ` (${counted(silence.alerts, "open alert")})`}
            </span>
          </span>
          <button type="button" class="right" onClick={() => end(silence.id)}>
            Expire
          </button>
        </p>
      ))}
    </section>
  );
}
