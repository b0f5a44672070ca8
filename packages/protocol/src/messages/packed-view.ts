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
import { type Notification, notificationFields } from "./notification.ts";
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
type PackedAlert = Shape<typeof alert>;
/** What an alert has besides its text. */
const ownFields: readonly Exclude<keyof Alert, keyof Fault>[] = [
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
];

/** Place of its text, and all else. There are few of them. */
const notification = z.tuple([count, notificationFields]);
type PackedNotification = Shape<typeof notification>;

/** As many nodes as may come back within a day. */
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
/** A {@link LeaderView} in which each text stands once, however many nodes have the same fault. */
export interface PackedView extends Shape<typeof packedViewSchema> {}

/** A view must fit into one frame. Alerts come first: they are lost with the leader. */
const maxAlertsLength = 140_000;
const maxLength = 230_000;
/** Of drained nodes. Those that people drained are left out first: the job scheduler knows them. */
const maxRecoveryLength = 50_000;
/** Stands for the node's name. A text with this word itself gets an invisible character. */
const nameMark = "NODE";
const spelledMark = "N\u2060ODE";

export function packView(view: LeaderView): PackedView {
  const texts = new Texts();
  const { gate, score, counts, isSettled } = view;
  const faults = view.faults.slice(0, 100).map((fault) => texts.packFault(fault, null));
  const notifications = view.notifications.map((each) => packNotification(each, texts));
  const recovery = view.recovery === undefined ? undefined : fittingRecovery(view.recovery);
  const returned = view.returned?.slice(-maxReturned).map(([id, age]): [string, number] => [id, age]);
  const recoveryLength = JSON.stringify([recovery, returned]).length;
  texts.length += recoveryLength;
  const alerts: PackedAlert[] = [];
  for (const each of view.alerts) {
    if (texts.length > maxAlertsLength + recoveryLength) break;
    alerts.push(packAlert(each, texts));
  }
  const nodes: PackedView["nodes"][number][] = [];
  for (const { id: name, role, state, stoppedSeconds, faults: own } of view.nodes) {
    if (texts.length > maxLength) break;
    texts.length += name.length + 40;
    nodes.push([name, role, state, stoppedSeconds, own.map((fault) => texts.packFault(fault, name))]);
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
    ...(recovery === undefined ? {} : { recovery }),
    ...(returned === undefined ? {} : { returned }),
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
  const { gate, score, counts, omitted, isSettled, recovery, returned } = packed;
  const textOf = (place: number, name: string | null): Fault[] => {
    const [adviceAt = -1, ofSubject = "", ofSummary = "", ofEvidence = null] = packed.texts[place] ?? [];
    const shared = packed.advice[adviceAt];
    if (shared === undefined) return [];
    const more = ofEvidence === null ? {} : { evidence: ofEvidence };
    return [withName({ ...shared, subject: ofSubject, summary: ofSummary, ...more }, name)];
  };
  const faultOf = ([place, ageSeconds]: PackedFault, name: string | null): OpenFault[] =>
    textOf(place, name).map((text) => ({ ...text, ageSeconds }));
  return {
    gate,
    score,
    counts,
    omitted,
    isSettled,
    ...(recovery === undefined ? {} : { recovery }),
    ...(returned === undefined ? {} : { returned }),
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
  readonly #advicePlaces = new Map<string, number>();

  packFault({ ageSeconds, signs: _, ...text }: OpenFault, name: string | null): PackedFault {
    return [this.place(text, name), ageSeconds];
  }

  /** Where the text stands. */
  place(fault: Fault, name: string | null): number {
    const { subject: of, summary: what, evidence: seen = null, ...shared } = withoutName(fault, name);
    const packed: PackedText = [this.#adviceAt(shared), of, what, seen];
    const key = JSON.stringify(packed);
    let place = this.#places.get(key);
    if (place === undefined) {
      place = this.all.length;
      this.all.push(packed);
      this.#places.set(key, place);
      this.length += key.length;
    }
    this.length += 14;
    return place;
  }

  #adviceAt(shared: Advice): number {
    const key = JSON.stringify(shared);
    let place = this.#advicePlaces.get(key);
    if (place === undefined) {
      place = this.advice.length;
      this.advice.push(shared);
      this.#advicePlaces.set(key, place);
      this.length += key.length;
    }
    return place;
  }
}

function packAlert(unpacked: Alert, texts: Texts): PackedAlert {
  const { fault, rest } = splitText(unpacked);
  texts.length += (rest.node?.length ?? 4) + (rest.explainedBy?.length ?? 4) + 50;
  return [texts.place(fault, rest.node), ...ownFields.map((field) => unpacked[field])];
}

function packNotification(unpacked: Notification, texts: Texts): PackedNotification {
  const { fault, rest } = splitText(unpacked);
  texts.length += JSON.stringify(rest).length;
  return [texts.place(fault, rest.node), rest];
}

/** What stands in `texts`, and what does not. */
function splitText<Item extends Fault>(
  item: Item,
): { readonly fault: Fault; readonly rest: Omit<Item, keyof Fault> } {
  const {
    kind,
    subject,
    severity,
    summary,
    action,
    evidence,
    alertAfterSeconds,
    parts,
    signs: _,
    ...rest
  } = item;
  return { fault: { kind, subject, severity, summary, action, evidence, alertAfterSeconds, parts }, rest };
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
