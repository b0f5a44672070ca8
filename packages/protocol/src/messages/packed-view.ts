import { z } from "zod";
import { type Fault, faultSchema, maxTextLength, type OpenFault, openFaultSchema } from "../faults/fault.ts";
import { nodeRoles, nodeStates } from "../health/health.ts";
import type { Shape } from "../shape.ts";
import { type Alert, alertSchema } from "./alert.ts";
import {
  clusterScoreSchema,
  gateDecisionSchema,
  type LeaderView,
  nodeCountsSchema,
  type ViewNode,
} from "./leader-view.ts";
import { notificationFields } from "./notification.ts";
import { type RecoveryMemory, recoveryMemorySchema } from "./recovery.ts";

const count = z.int().min(0);
const seconds = z.number().min(0);
const id = z.string().max(200);
const { subject, summary } = faultSchema.shape;

/** What faults of many nodes have in common; their own texts are short. */
const advice = openFaultSchema.pick({
  kind: true,
  severity: true,
  action: true,
  alertAfterSeconds: true,
  parts: true,
  // Here and not beside the age: older servers refuse a longer tuple, and ignore a field.
  backSeconds: true,
});
type Advice = Shape<typeof advice>;

/** Place of its advice, subject, summary and evidence. */
const text = z.tuple([count, subject, summary, z.string().max(500).nullable()]);
type PackedText = Shape<typeof text>;

/** Place of a fault in `texts`, and its age. */
const fault = z.tuple([count, seconds]);
type PackedFault = Shape<typeof fault>;

/** Id, role, state, for how long it has been stopped, and faults. */
const node = z.tuple([
  id,
  z.enum(nodeRoles),
  z.enum(nodeStates),
  seconds.nullable(),
  z.array(fault).max(500),
]);

/** Place of its text, then `ownFields`. They are checked when the alert is whole again. */
const alert = z.tuple([count], z.union([id, z.number(), z.boolean(), z.null()]));
/** What an alert has besides its text. */
const ownFields = [
  "id",
  "node",
  "state",
  "since",
  "ageSeconds",
  "presentSeconds",
  "goneSeconds",
  "returns",
  "explainedBy",
  "told",
  "notification",
] as const satisfies readonly (keyof Alert)[];

/** Place of its text, and all else. There are few of them. */
const notification = z.tuple([count, notificationFields]);

const maxReturned = 1000;

export const packedViewSchema = z.object({
  gate: gateDecisionSchema,
  score: clusterScoreSchema,
  counts: nodeCountsSchema,
  advice: z.array(advice).max(10_000),
  texts: z.array(text).max(10_000),
  faults: z.array(fault).max(100),
  nodes: z.array(node).max(10_000),
  alerts: z.array(alert).max(10_000),
  // An older leader has none.
  notifications: z.array(notification).max(200).default([]),
  // An older leader has neither.
  recovery: recoveryMemorySchema.optional().catch(undefined),
  returned: z
    .array(z.tuple([id, seconds]))
    .max(maxReturned)
    .optional()
    .catch(undefined),
  omitted: count,
  isSettled: z.boolean(),
});
/**
 * A {@link LeaderView} as older servers send, read and store it: cut to one frame, with each text
 * once. It never changes. New data goes into `leaderViewSchema` alone.
 */
export interface PackedView extends Shape<typeof packedViewSchema> {}

/** A view must fit into one frame. Alerts come first: they are lost with the leader. */
const maxAlertsLength = 140_000;
/** The limit of the servers that read this format. One that takes over notifies the other alerts again. */
const maxNotifications = 100;
const maxLength = 230_000;
/** Of drained nodes. Those that people drained are left out first: the job scheduler knows them. */
const maxRecoveryLength = 50_000;
/** Stands for the node's name. A text with this word itself gets an invisible character. */
const nameMark = "NODE";
const spelledMark = "N\u2060ODE";

export function packView(view: LeaderView): PackedView {
  const texts = new Texts();
  const { gate, score, counts, isSettled } = view;
  const packFaults = (faults: readonly OpenFault[], name: string | null): PackedFault[] =>
    faults.map((fault) => [texts.place(fault, name), fault.ageSeconds]);
  const faults = packFaults(view.faults.slice(0, 100), null);
  const notifications = view.notifications
    .slice(0, maxNotifications)
    .map((each): Shape<typeof notification> => {
      const rest = Object.fromEntries(
        Object.entries(each).filter(([field]) => field in notificationFields.shape),
      ) as Shape<typeof notificationFields>;
      texts.length += JSON.stringify(rest).length;
      return [texts.place(each, each.node), rest];
    });
  const recovery = view.recovery === undefined ? undefined : fittingRecovery(view.recovery);
  const returned = view.returned?.slice(-maxReturned);
  const recoveryLength = JSON.stringify([recovery, returned]).length;
  texts.length += recoveryLength;
  const alerts: Shape<typeof alert>[] = [];
  for (const each of view.alerts) {
    if (texts.length > maxAlertsLength + recoveryLength) break;
    texts.length += (each.node?.length ?? 4) + (each.explainedBy?.length ?? 4) + 50;
    alerts.push([texts.place(each, each.node), ...ownFields.map((field) => each[field])]);
  }
  const nodes: PackedView["nodes"][number][] = [];
  for (const { id: name, role, state, stoppedSeconds, faults: own } of view.nodes) {
    if (texts.length > maxLength) break;
    texts.length += name.length + 40;
    nodes.push([name, role, state, stoppedSeconds, packFaults(own, name)]);
  }
  const omitted = view.omitted + view.nodes.length - nodes.length;
  return {
    gate,
    score,
    counts,
    advice: texts.advice,
    texts: texts.all,
    faults,
    nodes,
    alerts,
    notifications,
    recovery,
    returned,
    omitted,
    isSettled,
  };
}

function fittingRecovery({ isKnown, drains, past, undrained }: RecoveryMemory): RecoveryMemory {
  let room = maxRecoveryLength;
  const fitting = <Item>(items: readonly Item[]): Item[] => {
    const end = items.findIndex((item) => {
      room -= JSON.stringify(item).length + 1;
      return room < 0;
    });
    return end < 0 ? [...items] : items.slice(0, end);
  };
  const own = fitting(drains.filter(({ alert }) => alert !== null));
  // The newest come last.
  const newest = fitting(past.toReversed()).toReversed();
  const advised = fitting(undrained);
  const ofPeople = drains.filter(({ alert }) => alert === null);
  const byPeople = fitting(ofPeople);
  return {
    // Else the next leader would take those that are left out for new ones.
    isKnown: isKnown && byPeople.length === ofPeople.length,
    drains: [...own, ...byPeople],
    past: newest,
    undrained: advised,
  };
}

export function unpackView(packed: PackedView): LeaderView {
  const { advice, texts, ...same } = packed;
  const textOf = (place: number, name: string | null): Fault[] => {
    const [adviceAt = -1, ofSubject = "", ofSummary = "", ofEvidence = null] = texts[place] ?? [];
    const shared = advice[adviceAt];
    if (shared === undefined) return [];
    const more = ofEvidence === null ? {} : { evidence: ofEvidence };
    return [withName({ ...shared, subject: ofSubject, summary: ofSummary, ...more }, name)];
  };
  const faultOf = ([place, ageSeconds]: PackedFault, name: string | null): OpenFault[] =>
    textOf(place, name).map((text) => ({ ...text, ageSeconds }));
  return {
    ...same,
    faults: packed.faults.flatMap((fault) => faultOf(fault, null)),
    nodes: packed.nodes.map(
      ([name, role, state, stoppedSeconds, faults]): ViewNode => ({
        id: name,
        role,
        state,
        stoppedSeconds,
        faults: faults.flatMap((fault) => faultOf(fault, name)),
      }),
    ),
    alerts: packed.alerts.flatMap(([place, ...values]) => {
      const own = Object.fromEntries(ownFields.map((field, index) => [field, values[index]]));
      const [text] = textOf(place, typeof own.node === "string" ? own.node : null);
      return alertSchema.safeParse({ ...text, ...own }).data ?? [];
    }),
    notifications: packed.notifications.flatMap(([place, rest]) =>
      textOf(place, rest.node).map((text) => ({ ...text, ...rest })),
    ),
  };
}

/** The texts of a view, each once, and how long the packed view is about. */
class Texts {
  readonly all: PackedText[] = [];
  readonly advice: Advice[] = [];
  length = 0;
  readonly #places = new Map<string, number>();

  /** Where the text of a fault, alert or notification stands. */
  place(fault: Fault & Pick<OpenFault, "backSeconds">, name: string | null): number {
    const { subject, summary, action, evidence = null } = withoutName(fault, name);
    const { kind, severity, alertAfterSeconds, parts, backSeconds } = fault;
    const shared = this.#placeIn(this.advice, {
      kind,
      severity,
      action,
      alertAfterSeconds,
      parts,
      backSeconds,
    });
    this.length += 14;
    return this.#placeIn(this.all, [shared, subject, summary, evidence]);
  }

  #placeIn<Item>(list: Item[], item: Item): number {
    const key = JSON.stringify(item);
    let place = this.#places.get(key);
    if (place === undefined) {
      place = list.push(item) - 1;
      this.#places.set(key, place);
      this.length += key.length;
    }
    return place;
  }
}

function withoutName(fault: Fault, name: string | null): Fault {
  if (name === null) return fault;
  const spelled = (text: string): string => text.replaceAll(nameMark, spelledMark);
  const isMarked = name.length >= nameMark.length;
  return changed(fault, (text) =>
    (isMarked ? text.split(name).map(spelled).join(nameMark) : spelled(text)).slice(0, maxTextLength),
  );
}

function withName(fault: Fault, name: string | null): Fault {
  if (name === null) return fault;
  return changed(fault, (text) => text.split(nameMark).join(name).replaceAll(spelledMark, nameMark));
}

function changed(fault: Fault, change: (text: string) => string): Fault {
  return { ...fault, summary: change(fault.summary), action: change(fault.action) };
}
