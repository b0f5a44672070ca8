// core: pure

import { hitJobs } from "@ringrift/jobs/internal";
import { repairAdvice, repairSuggestion } from "@ringrift/presentation/internal";
import {
  type AlertRow,
  asksForDrain,
  type Cause,
  type Drain,
  isDrill,
  isSameFault,
  type JobRow,
  joinGpuFaults,
  type LiveHandling,
  type LiveNeed,
  type NodeHealth,
  nextCommand,
  type OpenFault,
  type RecoveryMemory,
  type Scheduler,
  shownFault,
} from "@ringrift/protocol";
import { drainTool, isGroupAlert, type Repair } from "@ringrift/protocol/internal";
import { costOf, messagesOf, type Receivers } from "./need-effects.ts";
import { stepsOf } from "./need-steps.ts";

const mostOthers = 4;
const mostJobs = 8;

export interface NeedParts {
  readonly alerts: readonly AlertRow[];
  readonly drains: readonly Drain[];
  readonly remedies?: RecoveryMemory["remedies"];
  readonly schedulable?: LiveNeed["schedulable"];
  readonly repairs?: readonly Repair[] | undefined;
  readonly scheduler: Scheduler | null;
  /** The cluster has one node. */
  readonly isAlone: boolean;
  readonly jobs: readonly JobRow[];
  readonly receivers: Receivers;
  node(id: string): NodeHealth | null;
  readonly wallSeconds: number;
}

/** One cause as the page shows it: why, what it costs, what to do, and who knows of it. */
export function needOf(cause: Cause, parts: NeedParts): LiveNeed {
  const { id, nodes, fault, handled, isNew } = cause;
  const { drains } = parts;
  const ids = new Set(nodes);
  const schedulable = parts.schedulable?.filter(({ node }) => ids.has(node));
  const scheduler = schedulable?.[0]?.scheduler ?? parts.scheduler;
  const hit = nodes.flatMap((name) => parts.node(name) ?? []);
  const faults = hit
    .flatMap((node) => joinGpuFaults(node.faults, node.gpus?.length ?? null))
    .filter((one) => one.severity !== "info" && !isDrill(one));
  const others = id === null ? [] : faults.filter((other) => !isSameFault(other, fault));
  const ofOthers = parts.alerts.filter(
    (alert) =>
      alert.node === id && alert.state !== "resolved" && others.some((other) => isSameFault(other, alert)),
  );
  const { kind, subject, severity, summary, action, drainAdvice, evidence, user } = fault;
  const command =
    nodes.length === 0
      ? null
      : nextCommand(fault, nodes, drainTool({ ...parts, scheduler }, nodes), drains, cause.alerts);
  const otherCount = id === null ? Math.max(0, faults.length - nodes.length) : others.length;
  const affected = faults.reduce((sum, one) => sum + (one.kind === kind ? (one.parts ?? 1) : 0), 0);
  const repairs = parts.repairs?.filter(({ node }) => ids.has(node)) ?? [];
  const need: LiveNeed = {
    node: id,
    ...(nodes.length < 2 ? {} : { nodes }),
    fault: {
      ...{ kind, severity, summary, action },
      ...(drainAdvice === undefined ? {} : { drainAdvice }),
      ...((nodes.length > 0 || id !== null) && !isGroupAlert(fault) ? {} : { subject }),
      ...(evidence === undefined ? {} : { evidence }),
      ...(user === undefined ? {} : { user }),
    },
    ...(fault.backSeconds !== undefined ? { phase: "back" } : isNew ? { phase: "new" } : {}),
    since: cause.alerts[0]?.since ?? Math.round(parts.wallSeconds - fault.ageSeconds),
    others: othersText(others, otherCount),
    otherCount,
    parts: Math.max(affected, nodes.length, fault.parts ?? 1),
    jobs: [...new Set(hit.flatMap(hitJobs))].slice(0, mostJobs),
    command,
    drains: drains.filter(({ node }) => ids.has(node)),
    schedulable,
    alerts: [...cause.alerts, ...ofOthers].map((alert) => alert.id),
    handled: handled === null ? null : handlingOf(handled),
    also: others.slice(0, mostOthers).map((other) => {
      const { severity, summary, action } = shownFault(other);
      return { severity, summary, action: repairAdvice(other, repairs[0]) === null ? action : "" };
    }),
    ...effectsOf(cause, hit, command, { ...parts, scheduler }),
  };
  return withRepairs(need, cause, repairs);
}

/** A manual drain or reboot would interfere with a running repair. */
function withRepairs(need: LiveNeed, { fault, nodes }: Cause, repairs: readonly Repair[]): LiveNeed {
  const running = repairs.filter((repair) => repairAdvice(fault, repair) !== null);
  const advice = repairAdvice(fault, running[0]);
  if (advice === null) return need;
  if (running.length === nodes.length) {
    const text = nodes.length === 1 ? advice : "A repair is in progress on all of these nodes.";
    return { ...need, command: null, canDrain: false, steps: [{ text, command: null }] };
  }
  const names = running.slice(0, mostOthers).map(({ node }) => node);
  const more = running.length > names.length ? ` and ${running.length - names.length} more` : "";
  const text = `A repair is in progress on ${names.join(", ")}${more}. The next steps apply to the other nodes.`;
  return { ...need, steps: [{ text, command: null }, ...(need.steps ?? [])] };
}

function effectsOf(
  { id, nodes, fault, handled, alerts }: Cause,
  hit: readonly NodeHealth[],
  command: string | null,
  { drains, remedies, schedulable, scheduler, isAlone, jobs, receivers, wallSeconds }: NeedParts,
): Pick<LiveNeed, "steps" | "canDrain" | "cost" | "told" | "untold"> {
  const isThere = fault.backSeconds === undefined;
  const isDrained = drains.some(({ node, state }) => node === id && state === undefined);
  const canDrain = !isDrained && (scheduler !== null || !isAlone);
  const { told, untold } = messagesOf(alerts, receivers, wallSeconds);
  return {
    steps: stepsOf(fault, {
      command: nodes.length === 0 ? nextCommand(fault, [], null) : command,
      node: nodes.length === 1 ? hit[0] : undefined,
      canDrain,
      isKubernetes: (scheduler ?? drains[0]?.scheduler) === "kubernetes",
      repair: repairSuggestion(fault, nodes, remedies),
      canValidate: drainTool({ drains, remedies, schedulable, scheduler }, nodes) === "ringrift",
    }),
    canDrain: canDrain && asksForDrain(fault),
    cost: costOf(fault, hit, isThere ? jobs : []),
    ...(told === undefined ? {} : { told }),
    ...(untold !== undefined && isThere && handled === null && fault.severity !== "info" ? { untold } : {}),
  };
}

/** The first of them by name, and how many more there are; of several nodes only how many. */
function othersText(others: readonly OpenFault[], count: number): readonly string[] {
  const named = others.slice(0, mostOthers).map(({ summary }) => summary);
  const more = count - named.length;
  return more <= 0 ? named : [...named, `${more} more ${more === 1 ? "fault" : "faults"}`];
}

function handlingOf({ acknowledged, silenced }: AlertRow): LiveHandling | null {
  if (acknowledged !== null)
    return { how: "acknowledged", by: acknowledged.by, reason: acknowledged.reason, until: null };
  if (silenced === null) return null;
  return { how: "silenced", by: silenced.by, reason: silenced.reason, until: silenced.until };
}
