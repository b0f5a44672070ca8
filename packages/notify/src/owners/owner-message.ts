// core: pure
import {
  capitalized,
  type OwnerEvent,
  type OwnerEventGroup,
  type OwnerQueue,
  ownerEventTypes,
  ownerProblemKinds,
  singleLine,
} from "@ringrift/protocol/internal";
import { inertText } from "../inert-text.ts";
import { checksum, clockTime, duplicateNote, fitted, type Message, type MessageContext } from "../message.ts";
import { sentence } from "../message-alerts.ts";
import { isOwnAction, maxListedJobs } from "./batching.ts";

type Context = Pick<MessageContext, "cluster" | "pageUrl" | "timeZone" | "wallSeconds" | "isRepeat">;

const words: Readonly<Record<OwnerEvent["type"], readonly [status: string, one: string, several: string]>> = {
  hang: ["STUCK", "is stuck", "are stuck"],
  invalid_loss: ["INVALID LOSS", "has an invalid loss", "have an invalid loss"],
  slow: ["SLOW", "is slow", "are slow"],
  crash_loop: ["CRASH LOOP", "failed in a crash loop", "failed in a crash loop"],
  failed: ["FAILED", "failed", "failed"],
  requeue_scheduled: ["RESTART SCHEDULED", "will be restarted", "will be restarted"],
  requeue_postponed: ["RESTART POSTPONED", "is waiting for a restart", "are waiting for a restart"],
  not_requeued: ["NO RESTART", "will not be restarted", "will not be restarted"],
  requeued: ["REQUEUED", "was requeued", "were requeued"],
  restarted: ["RESTARTED", "was restarted", "were restarted"],
  ended: ["ENDED", "ended", "ended"],
  resumed: ["RESUMED", "resumed", "resumed"],
};

/** Such an event adds to a hang or a failure, and does not supersede it. */
function isRemark({ latest: { type } }: OwnerEventGroup): boolean {
  return type === "requeue_scheduled" || type === "requeue_postponed" || type === "not_requeued";
}

export function ownerMessage(
  user: string,
  outgoing: NonNullable<OwnerQueue["outgoing"]>,
  context: Context,
): Message {
  const { cluster, pageUrl, isRepeat } = context;
  const isOneJob = new Set(outgoing.groups.flatMap(({ jobs }) => jobs)).size === 1;
  const order = ({ latest }: OwnerEventGroup): number =>
    isOneJob ? -latest.at : ownerEventTypes.indexOf(latest.type);
  const groups = outgoing.groups
    .map(withoutManualRestart)
    .map(withInertEvent)
    .sort((a, b) => order(a) - order(b) || b.count - a.count);
  const [newest] = groups as [OwnerEventGroup];
  const main = (isOneJob && groups.find((group) => !isRemark(group))) || newest;
  const first = main.latest;
  const isOneArray = groups.every(({ latest, isMixed }) => latest.array === first.array && !isMixed);
  const array = isOneArray ? first.array : undefined;
  const target = isOneJob ? first.job : array;
  const id = `owner-${checksum(user)}-${Math.round(outgoing.at)}`;
  const isOver = groups.every(({ latest }) => latest.type === "resumed" || latest.type === "ended");
  const url = `${pageUrl?.replace(/\/$/, "")}/#/jobs${target === undefined ? "" : `/${encodeURIComponent(target)}`}`;
  return {
    id,
    thread: id,
    reason: isOver ? "over" : "new",
    severity: isOver ? "info" : "warning",
    title: fitted(
      `${words[first.type][0]} `,
      cluster,
      isOneJob ? inertText(first.title ?? first.summary) : overview(groups, array),
      "",
    ),
    lines: [
      ...[...new Set([main, ...groups])].flatMap((group) => [
        ...groupLines(group, context, isOneJob && group !== main && group !== newest),
        "",
      ]),
      ...(isRepeat ? [duplicateNote] : []),
    ],
    command: null,
    links: pageUrl === null ? [] : [{ text: "Dashboard", url }],
    source: {
      ...{ key: `${cluster} owner ${user}`, id, cluster, node: null, nodes: 0, user },
      ...{ kind: first.type, subject: `user:${user}`, since: Math.round(first.at), lastedSeconds: 0 },
    },
    events: groups.map(({ latest: { cause, title, ...event }, count, jobs }) => ({ ...event, count, jobs })),
    olderKeys: [],
  };
}

/** Requeueing the job by hand, hours later, would kill its next attempt. */
function withoutManualRestart(
  group: OwnerEventGroup,
  _: number,
  all: readonly OwnerEventGroup[],
): OwnerEventGroup {
  const { latest } = group;
  const isAutomatic = all.some(
    (other) =>
      (isOwnAction(other.latest) || other.latest.type === "requeue_postponed") &&
      other.jobs.includes(latest.job),
  );
  return latest.type === "hang" && isAutomatic ? { ...group, latest: { ...latest, advice: [] } } : group;
}

function withInertEvent(group: OwnerEventGroup): OwnerEventGroup {
  const { name, summary, details, advice } = group.latest;
  const steps = advice.map(({ text, command, type, isNext }) => ({
    type,
    isNext,
    text: singleLine(text),
    command: command && singleLine(command),
  }));
  const texts = {
    name: inertText(name),
    summary: inertText(summary),
    details: details.map(inertText),
    advice: steps,
  };
  return { ...group, jobs: group.jobs.map(inertText), latest: { ...group.latest, ...texts } };
}

function countText({ type, array }: OwnerEvent, count: number): string {
  const noun =
    type === "restarted" || type === "crash_loop" ? "attempt" : array === undefined ? "job" : "task";
  return count === 1
    ? `1 ${noun} ${words[type][1]}`
    : `${count.toLocaleString("en")} ${noun}s ${words[type][2]}`;
}

function overview(groups: readonly OwnerEventGroup[], array: string | undefined): string {
  const counts = [...Map.groupBy(groups, ({ latest }) => latest.type).values()].map((own) =>
    countText(
      { ...(own[0] as OwnerEventGroup).latest, array },
      own.reduce((sum, { count }) => sum + count, 0),
    ),
  );
  return (array === undefined ? "" : `job array ${inertText(array)}: `) + counts.join(", ");
}

/** @param isSuperseded A later event of the same job makes its advice obsolete. */
function groupLines(
  group: OwnerEventGroup,
  { wallSeconds, timeZone }: Context,
  isSuperseded: boolean,
): readonly string[] {
  const { latest, count, jobs, isMixed } = group;
  const { name, job, at, summary, verdict, details, advice } = latest;
  const time = clockTime(at, wallSeconds, timeZone);
  const times = count > 1 && jobs.length === 1 ? ` This happened ${count} times.` : "";
  if (isSuperseded) return [`Earlier, at ${time}: ${sentence(summary)}${times}`];
  const more =
    jobs.length === maxListedJobs && count > jobs.length
      ? ` and ${(count - jobs.length).toLocaleString("en")} more`
      : "";
  return [
    ...(jobs.length === 1
      ? []
      : [
          `${countText(isMixed ? { ...latest, array: undefined } : latest, count)}${isMixed ? " for various reasons" : ""}: ${jobs.join(", ")}${more}. The most recent:`,
        ]),
    sentence(capitalized(summary)) + times,
    ...(name === "" || name === job ? [] : [`Name: ${name}`]),
    `${latest.type in ownerProblemKinds ? "Since" : "Time"}: ${time}`,
    ...(verdict === undefined ? [] : [`Verdict: ${verdict}`]),
    ...details.map(sentence),
    ...(advice.length === 0 ? [] : ["Next steps:"]),
    ...advice.map(({ text, command }) => `- ${text}${command === null ? "" : ` Run: ${command}`}`),
  ];
}
