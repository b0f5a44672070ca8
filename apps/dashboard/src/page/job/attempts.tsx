import {
  coverageTones,
  hasCurrentDecision,
  recentTimelineEntries,
  type TimelineAttempt,
  timelineEntries,
  unknownCoverage,
} from "@ringrift/presentation/internal";
import type { PastJobList } from "@ringrift/protocol";
import type { JobRequeueAnswer, RequeueCoverage } from "@ringrift/protocol/internal";
import { Fragment, type JSX } from "preact";
import { useState } from "preact/hooks";
import { Advice } from "../advice.tsx";
import type { Answer } from "../ask.ts";
import { CommandLine } from "../copy-button.tsx";
import { Incomplete } from "../incomplete.tsx";
import { dataTime } from "../live.ts";
import { Sign } from "../sign.tsx";
import { timeText } from "../words.ts";

export function Attempts({
  attempts,
  past,
  requeue,
}: {
  attempts: readonly TimelineAttempt[];
  past: PastJobList | null;
  requeue: JobRequeueAnswer | null;
}): JSX.Element | null {
  const [showsAll, setShowsAll] = useState(false);
  const entries = timelineEntries(attempts, dataTime.value, timeText);
  if (entries.length === 0) return null;
  return (
    <section class="card" aria-labelledby="attempts">
      <div class="head">
        <h2 id="attempts">
          Attempts {past?.truncated && !past.incomplete && <small>older ones omitted</small>}
        </h2>
        {entries.length > recentTimelineEntries && (
          <button type="button" class="right" aria-pressed={showsAll} onClick={() => setShowsAll(!showsAll)}>
            Show earlier attempts
          </button>
        )}
      </div>
      <Incomplete of={past?.incomplete ? past : requeue} />
      <ol class="attempts">
        {entries
          .slice(showsAll ? 0 : -recentTimelineEntries)
          .map(({ tone, title, period, facts, advice }) => (
            <li key={title} class={tone}>
              <div>
                <Sign tone={tone} /> <b>{title}</b>
                <div class="dim">{period}</div>
              </div>
              <div>
                <dl>
                  {facts.map(([label, text]) => (
                    <Fragment key={label}>
                      <dt class="dim">{label}</dt>
                      <dd>
                        <Advice text={text} />
                      </dd>
                    </Fragment>
                  ))}
                </dl>
                <Hints advice={advice} />
              </div>
            </li>
          ))}
      </ol>
    </section>
  );
}

/** Whether the job would be restarted. */
export function Coverage({
  answer,
  attempts,
}: {
  attempts: readonly TimelineAttempt[];
  answer: Answer<JobRequeueAnswer>;
}): JSX.Element | null {
  const coverage =
    answer.problem === "" ? !hasCurrentDecision(attempts) && answer.value?.coverage : unknownCoverage;
  if (!coverage || answer.isNotFound) return null;
  const { state, text, advice } = coverage;
  if (state === "off")
    return (
      <p class="dim">
        Automatic job restart: <Advice text={text} />
      </p>
    );
  return (
    <section class="card" aria-labelledby="coverage">
      <h2 id="coverage">Automatic job restart</h2>
      <p>
        <Sign tone={coverageTones[state]} /> <Advice text={text} />
      </p>
      <Hints advice={advice} />
    </section>
  );
}

/** Not numbered, because they are options rather than steps. */
function Hints({ advice }: Pick<RequeueCoverage, "advice">): JSX.Element {
  return (
    <>
      {advice.map(({ text, command }) => (
        <div key={text} class="restart-hint">
          <span>
            <Advice text={text} />
          </span>
          {command !== null && <CommandLine command={command} />}
        </div>
      ))}
    </>
  );
}
