// core: pure

import type { Alert, Fault, Notification } from "@ringrift/protocol";
import {
  advise,
  byUrgency,
  isDrill,
  isSharedFault,
  jobOfSubject,
  jobText,
  maxTextLength,
  remedyText,
} from "@ringrift/protocol/internal";
import { adviceFields } from "./advice-fields.ts";

/** Whether the hang of a job has the same cause as another hang or a node's alert. */
export type SharesCause = (hang: Alert, other: Alert) => boolean;

const maxNamedJobs = 10;
const checkSharedResources = [
  advise.task("Check the storage and network that the jobs share. List the jobs:", "ringrift jobs --bad"),
];

export function isHang({ kind }: Pick<Fault, "kind">): boolean {
  return kind === "job_stuck" || kind === "job_may_be_stuck";
}

/** Only the faults of nodes can block a job. */
export function isOfNodes(alert: Alert): boolean {
  return alert.node !== null || isSharedFault(alert);
}

/** Finds, during one step, the open notification that already covers the cause of an alert. */
export class HangGroups {
  readonly #members: Alert[] = [];
  readonly #hangs: Alert[] = [];
  readonly #joined = new Set<string>();
  readonly #sharesCause: SharesCause;

  /** @param members The alerts that have an open notification. */
  constructor(members: readonly Alert[], sharesCause: SharesCause) {
    this.#sharesCause = sharesCause;
    for (const member of members) this.add(member);
  }

  add(member: Alert): void {
    if (member.goneSeconds !== null || isDrill(member)) return;
    this.#members.push(member);
    if (isHang(member)) this.#hangs.push(member);
  }

  /** The ID of the notification that the alert joins, or null. */
  join(alert: Alert): string | null {
    if (isDrill(alert)) return null;
    const related = isHang(alert)
      ? this.#members.find((member) => this.#sharesCause(alert, member))
      : this.#hangs.find((hang) => this.#sharesCause(hang, alert));
    const id = related?.notification ?? null;
    if (id !== null) this.#joined.add(id);
    return id;
  }

  hasJoined(id: string): boolean {
    return this.#joined.has(id);
  }
}

/** Whether a node fault that explains one of these hangs is about to fire. The first message should name it. */
export function hasPendingCause(
  members: readonly Alert[],
  all: readonly Alert[],
  sharesCause: SharesCause,
): boolean {
  if (members.some(isOfNodes)) return false;
  const isPending = ({ node, state, goneSeconds }: Alert): boolean =>
    node !== null && state === "pending" && goneSeconds === null;
  return members.some(
    (hang) => isHang(hang) && all.some((other) => isPending(other) && sharesCause(hang, other)),
  );
}

/** The notification with a text that names the hung jobs, and the node fault that blocks them if there is one. */
export function withHangText(notification: Notification, alerts: readonly Alert[]): Notification {
  const open = alerts.filter(({ state }) => state === "firing").toSorted(byUrgency);
  const hangs = open.filter(isHang);
  const [worst] = open;
  const [first] = hangs;
  if (worst === undefined || first === undefined) return notification;
  const cause = open.find(isOfNodes);
  const names = hangs.flatMap(({ subject }) => jobOfSubject(subject) ?? []).map(jobText);
  const more = names.length > maxNamedJobs ? ` and ${names.length - maxNamedJobs} more` : "";
  const stalled = `stalled: ${names.slice(0, maxNamedJobs).join(", ")}${more}`;
  const jobs = hangs.length === 1 ? "1 job" : `${hangs.length} jobs`;
  const { node, kind, subject } = cause ?? first;
  const text =
    cause === undefined
      ? {
          summary: `${jobs} stalled at the same time with the same symptom`,
          evidence: `${stalled}. For example, ${first.summary}`,
        }
      : {
          summary: `${jobs} stalled: ${cause.summary}`,
          evidence: [stalled, cause.evidence ?? ""].filter((part) => part !== "").join("; "),
        };
  const severity = notification.severity === "critical" ? "critical" : worst.severity;
  return {
    ...notification,
    node,
    kind,
    subject,
    severity,
    ...adviceFields(cause ?? { action: remedyText(checkSharedResources), remedy: checkSharedResources }),
    summary: text.summary.slice(0, maxTextLength),
    evidence: text.evidence.slice(0, maxTextLength),
  };
}
