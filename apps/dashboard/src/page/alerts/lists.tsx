import { membersOf, withoutMembers } from "@ringrift/presentation/internal";
import type { AlertRow } from "@ringrift/protocol";
import { type AlertList, jobOfSubject, jobText } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { jobLink, nodeLink, view } from "../address.ts";
import { useAnswer } from "../ask.ts";
import { Choices } from "../choices.tsx";
import { Problem } from "../form.tsx";
import { Incomplete } from "../incomplete.tsx";
import { now, runbookLink } from "../live.ts";
import { MemberList, Members } from "../members.tsx";
import { Sign } from "../sign.tsx";
import { count, span, timeText } from "../words.ts";

/** The node, the job or the cluster that an alert is about. */
export function Where({
  node,
  subject = "",
}: {
  node: string | null;
  subject?: string | undefined;
}): JSX.Element {
  const job = jobOfSubject(subject);
  if (node !== null) return <a href={nodeLink(node)}>{node}</a>;
  return job === null ? <span>cluster</span> : <a href={jobLink(job)}>{jobText(job)}</a>;
}

/** Faults that are no alerts yet. They have no buttons: most end by themselves. */
export function Pending({ faults, more }: { faults: readonly AlertRow[]; more: number }): JSX.Element | null {
  if (faults.length === 0) return null;
  return (
    <section class="card" aria-label="Pending">
      <div class="head">
        <h2>Pending</h2>
        <span class="dim">These fire if the fault persists.</span>
      </div>
      <ul class="entries">
        {faults.map(({ id, node, kind, subject, severity, summary, since, firesAt }) => (
          <li key={id}>
            <Sign tone={severity === "info" ? "unknown" : severity} />
            <div>
              <a href={runbookLink(kind)}>
                <b>{summary}</b>
              </a>
              <p class="dim">
                <Where node={node} subject={subject} /> ·{" "}
                {firesAt === undefined
                  ? "inhibited by another alert"
                  : `fires in ${span(now.value, Math.max(firesAt, now.value + 1))}, at ${timeText(firesAt)}`}
              </p>
              {firesAt !== undefined && (
                <progress aria-hidden="true" value={now.value - since} max={firesAt - since} />
              )}
            </div>
          </li>
        ))}
        {more > 0 && <li class="dim">and {count(more)} more</li>}
      </ul>
    </section>
  );
}

const pasts = [
  ["24 hours", { name: "24 hours", seconds: 86_400 }],
  ["7 days", { name: "7 days", seconds: 604_800 }],
  ["30 days", { name: "30 days", seconds: 2_592_000 }],
] as const;
const [firstShown, moreShown] = [8, 100];

/** @param openNow Changes when an alert ends, so that this list is read again. */
export function Over({ search, openNow }: { search: string; openNow: string }): JSX.Element {
  const [chosen, { seconds }] = pasts.find(([key]) => key === view.value.query.past) ?? pasts[0];
  const [most, setMost] = useState(firstShown);
  const { value, problem } = useAnswer<AlertList>("v1/alerts?since=", 60, seconds, openNow);
  const words = search.toLowerCase().split(" ");
  const matches = value?.alerts.filter(({ node, summary }) =>
    words.every((word) => `${node} ${summary}`.toLowerCase().includes(word)),
  );
  const over = matches && withoutMembers(matches).filter(({ state }) => state === "resolved");
  return (
    <section class="card" aria-label="Resolved">
      <div class="head">
        <h2>Resolved</h2>
        <Choices name="past" label="Time range" of={pasts} chosen={chosen} />
      </div>
      <Problem text={problem} />
      <Incomplete of={value} />
      {value?.truncated && !value.incomplete && (
        <p class="dim">Older alerts are omitted. Choose a shorter time range, or open a node.</p>
      )}
      {over?.length === 0 && !value?.incomplete && (
        <p class="dim">No alerts were resolved in this time range.</p>
      )}
      <ul class="log">
        {over?.slice(0, most).map((alert) => (
          <Resolved key={alert.id} alert={alert} members={membersOf(alert, value?.alerts ?? [])} />
        ))}
      </ul>
      {over !== undefined && over.length > most && (
        <button type="button" class="link" onClick={() => setMost(most + moreShown)}>
          Show more ({count(over.length)} total)
        </button>
      )}
    </section>
  );
}

function Resolved({ alert, members }: { alert: AlertRow; members: readonly AlertRow[] }): JSX.Element {
  const { node, kind, subject, summary, since, resolvedAt, resolution } = alert;
  const list = (): JSX.Element => (
    <MemberList members={members.map((each) => [each.node ?? "", each.summary + endText(each)])} />
  );
  return (
    <li>
      <time class="dim">{timeText(resolvedAt ?? since)}</time>
      <Sign tone={resolution === "removed" ? "unknown" : "ok"} />
      <div>
        <Where node={node} subject={subject} />: <a href={runbookLink(kind)}>{summary}</a>
        <span class="dim">{endText(alert)}</span>
        {members.length > 0 && <Members list={list} />}
      </div>
    </li>
  );
}

function endText({ since, resolvedAt, resolution, resolutionReason = "" }: AlertRow): string {
  return `, lasted ${span(since, resolvedAt ?? since)}${resolution ? `, ${resolution}. ${resolutionReason}` : ""}`;
}
