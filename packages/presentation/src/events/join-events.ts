// core: pure

import type { Fault } from "@ringrift/protocol";
import { commonSummary, durationText, withPlaceholders, xidDescription } from "@ringrift/protocol/internal";
import { causeOf } from "../alerts/concerns.ts";

interface ListedEvent {
  readonly name: string;
  /** A Unix timestamp. */
  readonly time: number;
  readonly data: Readonly<Record<string, unknown>>;
}

/** A daemon in a crash loop is restarted after 15 minutes. */
const crashLoopGapSeconds = 1200;
/** Events on several GPUs or nodes belong to one incident if they are less than 1 minute apart. */
const incidentGapSeconds = 60;
const minCrashes = 3;
const unknownFault = { subject: "node", action: "" } as const;

/**
 * Collapses related events, which must be oldest first: one alert on several nodes, a crash loop, or one error on
 * several GPUs. Each group takes the position of its last event, and states its size.
 */
export function joinEvents<Event extends ListedEvent>(events: readonly Event[]): readonly Event[] {
  const runs = new Map<string, Event[]>();
  const found = new Map<Event, Event | null>();
  const fired = new Map(
    events.filter(({ name }) => name === "ALERT_FIRING").map(({ data }) => [data.alertId, data]),
  );
  // An acknowledgement has only the summary of its alert.
  const faultOf = ({ name, data }: ListedEvent): Fault =>
    (name === "ALERT_ACKNOWLEDGED"
      ? { ...unknownFault, kind: data.summary, ...fired.get(data.alertId), summary: data.summary }
      : data) as unknown as Fault;
  const close = (run: readonly Event[]): void => {
    const joined = run.length > 1 ? joinRun(run, run.map(faultOf)) : null;
    if (joined === null) return;
    for (const event of run) found.set(event, event === run.at(-1) ? joined : null);
  };
  for (const event of events) {
    const key = keyOf(event, faultOf(event));
    if (key === null) continue;
    const run = runs.get(key) ?? [];
    const isNext =
      event.time - (run.at(-1)?.time ?? event.time) <
      (event.data.daemon === undefined ? incidentGapSeconds : crashLoopGapSeconds);
    if (!isNext) close(run);
    runs.set(key, isNext ? [...run, event] : [event]);
  }
  for (const run of runs.values()) close(run);
  return events.flatMap((event) => {
    const joined = found.get(event);
    return joined === null ? [] : [joined ?? event];
  });
}

function keyOf({ name, data }: ListedEvent, fault: Fault): string | null {
  const { nodeId, daemon, durationSeconds } = data;
  if (typeof nodeId !== "string") return null;
  if (typeof daemon === "string") return JSON.stringify([nodeId, daemon]);
  if (name === "GPU_ERROR") {
    const action = withPlaceholders(String(data.action), nodeId, `gpu:${data.gpu}`);
    return JSON.stringify([nodeId, name, data.xid ?? [data.sxid, data.severity, action]]);
  }
  if (name === "ALERT_FIRING") return name + causeOf(fault);
  if (name === "ALERT_ACKNOWLEDGED") return JSON.stringify([name, data.by, data.reason, causeOf(fault)]);
  // The duration and resolution must match, or the text would be wrong for some of them.
  return name === "ALERT_RESOLVED"
    ? name + durationText(Number(durationSeconds)) + String(data.reason) + causeOf(fault)
    : null;
}

function joinRun<Event extends ListedEvent>(run: readonly Event[], faults: readonly Fault[]): Event | null {
  const last = run.at(-1);
  if (last === undefined) return null;
  if (last.name === "GPU_ERROR") {
    const gpus = new Set(run.map(({ data }) => data.gpu)).size;
    const reason = gpuErrorText(last, gpus);
    return gpus === 1 ? null : { ...last, data: { ...last.data, reason } };
  }
  if (last.data.daemon === undefined) {
    const nodes = new Set(run.map(({ data }) => data.nodeId)).size;
    const summary = commonSummary(faults);
    // Sorted, so that the firing and the resolved event show the same ID.
    const [alertId] = run.map(({ data }) => String(data.alertId)).sort();
    return nodes === 1
      ? null
      : { ...last, data: { ...last.data, nodeId: `${nodes} nodes`, summary, alertId } };
  }
  const crashes = run.filter(({ name }) => name === "DAEMON_FAILED").length;
  const shown = run.findLast(({ name }) => name.startsWith("DAEMON_")) ?? last;
  const reason = `${shown.data.reason} (${crashes} crashes)`;
  return crashes < minCrashes ? null : { ...shown, data: { ...shown.data, reason } };
}

function gpuErrorText({ data }: ListedEvent, gpus: number): string {
  const reason = String(data.reason);
  return data.xid === undefined
    ? `${reason}, and ${gpus - 1} more`
    : `${gpus} GPUs: ${xidDescription(reason)}`;
}
