import { alertName, isJobEnd } from "@ringrift/protocol/internal";
import { inertText, withInertTexts } from "../../inert-text.ts";
import type { Message } from "../../message.ts";
import { NotifyError } from "../../notify-error.ts";
import { mistakeInUrl, post } from "../../post.ts";
import { type AlertList, type ListedAlert, oneField, type ReceiverType } from "../../receiver.ts";

/** Alertmanager takes an alert for resolved when it has not heard of it for this long. */
const keptSeconds = 240;
const testSeconds = 60;
/** More in one request would be a body of megabytes. */
const mostAtOnce = 1000;

/** An Alertmanager groups, inhibits and routes alerts itself, so it gets each alert alone. */
export const alertmanager: ReceiverType = {
  type: "alertmanager",
  target: "Alertmanager URL (add every instance of a cluster, not a load balancer)",
  example: "http://alertmanager:9093",
  form: oneField(
    { label: "URL", example: "http://alertmanager:9093" },
    {
      title: "Alertmanager",
      needs: "an Alertmanager URL",
      hint: "Add every instance of a cluster, not a load balancer. Other receivers then deliver only while no Alertmanager accepts alerts.",
      keepsList: true,
    },
  ),
  remindSeconds: null,
  removesDoubles: true,
  gapMs: 0,
  mistakeIn: mistakeInUrl,
  open: (target) => {
    const url = `${target.replace(/\/$/, "")}/api/v2/alerts`;
    let firing: readonly AlertmanagerAlert[] = [];
    return {
      tell: (message, signal) => post(url, { body: [testAlert(message)] }, signal),
      keep: async (state, signal) => {
        const alerts = alertmanagerAlerts(state);
        const now = isoTime(state.wallSeconds);
        const answer = await postAll(url, [...alerts, ...endedSince(firing, alerts, now)], signal);
        firing = alerts.filter(({ endsAt }) => endsAt > now);
        return answer;
      },
    };
  },
};

/** An Alertmanager takes the good alerts of a request that it refuses. The next thousand must not wait for that. */
async function postAll(
  url: string,
  alerts: readonly AlertmanagerAlert[],
  signal: AbortSignal,
): Promise<string> {
  let answer = "";
  let refusal: NotifyError | null = null;
  for (let first = 0; first < alerts.length; first += mostAtOnce)
    try {
      answer = await post(url, { body: alerts.slice(first, first + mostAtOnce) }, signal);
    } catch (error) {
      if (!(error instanceof NotifyError) || error.code !== "MESSAGE_REFUSED") throw error;
      refusal = error;
    }
  if (refusal !== null) throw refusal;
  return answer;
}

/** The severity is one of the labels: an alert that has become critical is another one, and the warning would fire for minutes. */
function endedSince(
  before: readonly AlertmanagerAlert[],
  alerts: readonly AlertmanagerAlert[],
  now: string,
): readonly AlertmanagerAlert[] {
  const known = new Set(alerts.map(({ labels }) => JSON.stringify(labels)));
  return before
    .filter(({ labels }) => !known.has(JSON.stringify(labels)))
    .map((alert) => ({ ...alert, endsAt: alert.startsAt > now ? alert.startsAt : now }));
}

/** An alert as Alertmanager takes it. Its labels are its identity, so they hold nothing that changes. */
interface AlertmanagerAlert {
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  readonly startsAt: string;
  readonly endsAt: string;
  readonly generatorURL?: string;
}

/** All alerts, with one that always fires: who no longer gets it knows that nobody watches the cluster. */
function alertmanagerAlerts(state: AlertList): readonly AlertmanagerAlert[] {
  const { cluster, alerts, wallSeconds } = state;
  const watchdog: AlertmanagerAlert = {
    labels: { alertname: "RingriftWatchdog", severity: "none", cluster },
    annotations: {
      summary: `RingRift Health is monitoring cluster ${cluster}`,
      description:
        "This watchdog alert always fires. Route it to a dead man's switch. If it stops, no server is running or none can reach Alertmanager.",
    },
    startsAt: isoTime(wallSeconds),
    endsAt: isoTime(wallSeconds + keptSeconds),
  };
  const actionOf = state.currentActions?.() ?? (({ action }) => action);
  const current = alerts.map((alert) =>
    alert.state === "firing" ? { ...alert, action: actionOf(alert) } : alert,
  );
  return [watchdog, ...current.map((alert) => alertOf(withInertTexts(alert), state))];
}

function alertOf(alert: ListedAlert, { cluster, pageUrl, wallSeconds }: AlertList): AlertmanagerAlert {
  const { kind, severity, node, subject, summary, action, evidence, since, goneSeconds, state } = alert;
  const ended = Math.max(since, wallSeconds - (goneSeconds ?? 0));
  const page = pageUrl?.replace(/\/$/, "") ?? null;
  const place = node === null ? "alerts" : `nodes/${encodeURIComponent(node)}`;
  return {
    labels: {
      alertname: alertName(kind),
      severity,
      cluster,
      ...(node === null ? {} : { node }),
      ...(subject === "node" || subject === "cluster" ? {} : { subject }),
    },
    annotations: {
      summary: node === null ? summary : `${node}: ${summary}`,
      description: [evidence ? `Evidence: ${evidence}` : "", action].filter((text) => text !== "").join("\n"),
      alert_id: alert.id,
      ...(alert.user && { user: inertText(alert.user) }),
      ...(state === "resolved" && alert.resolution && { resolution: alert.resolution }),
      ...(isJobEnd(alert.resolution) && { job_outcome: inertText(alert.resolutionReason ?? "") }),
      ...(page === null ? {} : { runbook_url: `${page}/runbooks/${encodeURIComponent(kind)}` }),
    },
    startsAt: isoTime(since),
    endsAt: isoTime(state === "resolved" ? ended : wallSeconds + keptSeconds),
    ...(page === null ? {} : { generatorURL: `${page}/#/${place}` }),
  };
}

function testAlert({ title, lines, source }: Message): AlertmanagerAlert {
  return {
    labels: { alertname: "RingriftTest", severity: "info", cluster: source.cluster },
    annotations: { summary: title, description: lines.join(" ") },
    startsAt: isoTime(source.since),
    endsAt: isoTime(source.since + testSeconds),
  };
}

function isoTime(seconds: number): string {
  return new Date(seconds * 1000).toISOString();
}
