import { computed } from "@preact/signals";
import { eventRows } from "@ringrift/presentation/internal";
import { capitalized, type EventList, type LiveJob, type StateTone } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { link, setQuery, view } from "../address.ts";
import { useAnswer } from "../ask.ts";
import { daySeconds } from "../curve/history.ts";
import { EventNode, eventNode, eventText, eventTone } from "../event-text.tsx";
import { JobName } from "../host/work.tsx";
import { Incomplete } from "../incomplete.tsx";
import { home, summary } from "../live.ts";
import { EventMembers } from "../members.tsx";
import { Sign } from "../sign.tsx";
import { count, counted, timeText } from "../words.ts";

/** What an operator asks about in the morning. */
const names = [
  "ALERT_FIRING",
  "ALERT_RESOLVED",
  "MASS_FAILURE_HELD",
  "QUORUM_LOST",
  "QUORUM_RESTORED",
  "PIPELINE_PAUSED",
  "PIPELINE_RESUMED",
  "UNEXPECTED_REBOOT",
  "REBOOT_CAUSE",
  "NODE_RETIRED",
  "NODE_DRAINED",
  "NODE_UNDRAINED",
  "NODE_EMPTY",
  "RECOVERY_STARTED",
  "RECOVERY_FINISHED",
  "VALIDATION_FINISHED",
  "JOB_ENDED",
  "JOB_REQUEUE",
].join();
/** They say nothing of a single server. */
const ofServers = /^QUORUM_/;
const aroundSeconds = 900;
const mostAround = 12;
const mostRead = 300;

/** The moment on the curve that somebody asks about. */
const chosenTime = computed(() => {
  const time = Number(view.value.query.at ?? Number.NaN);
  return Number.isNaN(time) ? null : time;
});

interface Line {
  readonly key: string | number;
  readonly time: number;
  readonly tone: StateTone;
  readonly text: JSX.Element;
}

/** That a job began and saved is no event, and explains what the tapes show. */
function jobLines(job: LiveJob): readonly Line[] {
  const line = (time: number, what: string): Line => ({
    key: job.key + what,
    time,
    tone: "unknown",
    text: (
      <>
        <JobName job={job} /> {what}
      </>
    ),
  });
  const { checkpoint = null } = job.progress ?? {};
  return [
    ...(job.startedAt === null
      ? []
      : [line(job.startedAt, job.gpus === 0 ? "began" : `started on ${counted(job.gpus, "GPU")}`)]),
    ...(checkpoint === null
      ? []
      : [line(checkpoint.at, `saved a checkpoint at step ${count(checkpoint.step)}`)]),
  ];
}

/** The last things that happened, or those around one moment. */
export function Lately({ most }: { most: number }): JSX.Element {
  const at = chosenTime.value;
  const around = at === null ? "" : `&since=${at - aroundSeconds}&until=${at + aroundSeconds}`;
  const { value, problem } = useAnswer<EventList>(`v1/events?name=${names}&limit=${mostRead}${around}`);
  const { hosts = null, jobs = [], hasPipeline = true } = home.value ?? {};
  const { of: servers = 1 } = summary.value?.quorum ?? {};
  const events = useMemo(
    () =>
      eventRows(value?.events ?? []).filter(
        ({ name }) =>
          (servers > 1 || !ofServers.test(name)) && (hasPipeline || !name.startsWith("PIPELINE_")),
      ),
    [value, servers, hasPipeline],
  );
  const ofEvents = events.slice(-(at === null ? most : mostAround)).map(
    (event): Line => ({
      key: event.seq,
      time: event.time,
      tone: eventTone(event),
      text: (
        <>
          {[null, hosts?.length === 1 && hosts[0]?.id].includes(eventNode(event)) ? (
            capitalized(eventText(event))
          ) : (
            <>
              <EventNode event={event} />
              {/^(ALERT_FIRING|JOB_)/.test(event.name) && ":"} {eventText(event)}
            </>
          )}
          <EventMembers row={event} />
        </>
      ),
    }),
  );
  const lines = [
    ...ofEvents,
    ...(at === null && hosts !== null
      ? jobs.flatMap(jobLines).filter(({ time }) => time > Date.now() / 1000 - daySeconds)
      : []),
  ]
    .sort((a, b) => a.time - b.time)
    .slice(-(at === null ? most : mostAround))
    .reverse();
  return (
    <section class="lately" aria-labelledby="lately">
      <div class="head">
        <h2 id="lately">{at === null ? "Recent events" : `Events around ${timeText(at)}`}</h2>
        {at !== null && (
          <button type="button" onClick={() => setQuery({ at: "" })}>
            Show latest
          </button>
        )}
        <a class="right" href={link(["events"])}>
          All events
        </a>
      </div>
      {problem !== "" && <p class="critical">{problem}</p>}
      <Incomplete of={value} />
      {value !== null && !value.incomplete && lines.length === 0 && (
        <p class="dim">{at === null ? "No events yet." : "No events within 15 minutes of this time."}</p>
      )}
      <ol class="log">
        {lines.map(({ key, time, tone, text }) => (
          <li key={key}>
            <time class="dim">{timeText(time)}</time>
            <Sign tone={tone} />
            <div>{text}</div>
          </li>
        ))}
      </ol>
    </section>
  );
}
