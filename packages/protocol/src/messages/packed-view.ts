import { z } from "zod";
import { type Fault, faultSchema, type OpenFault, openFaultSchema } from "../faults/fault.ts";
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
import { recoveryMemorySchema } from "./recovery.ts";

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
  backSeconds: true,
});

/** Place of its advice, subject, summary and evidence. */
const text = z.tuple([count, subject, summary, z.string().max(500).nullable()]);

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

export const packedViewSchema = z.object({
  gate: gateDecisionSchema,
  score: clusterScoreSchema,
  counts: nodeCountsSchema,
  advice: z.array(advice).max(10_000),
  texts: z.array(text).max(10_000),
  faults: z.array(fault).max(100),
  nodes: z.array(node).max(10_000),
  alerts: z.array(alert).max(10_000),
  notifications: z.array(notification).max(200).default([]),
  recovery: recoveryMemorySchema.optional().catch(undefined),
  returned: z
    .array(z.tuple([id, seconds]))
    .max(1000)
    .optional()
    .catch(undefined),
  omitted: count,
  isSettled: z.boolean(),
});
/** A truncated {@link LeaderView} in `cluster.json`, with each text stored once. Early 0.1.0 servers saved nothing else. */
export interface PackedView extends Shape<typeof packedViewSchema> {}

/** Stands for the node's name. A text with this word itself gets an invisible character. */
const nameMark = "NODE";
const spelledMark = "N\u2060ODE";

/** A view without nodes and alerts. 0.4.0 discards the saved alerts unless the file also has a packed view. */
export function emptyPackedView({ gate, score, counts, nodes, omitted, isSettled }: LeaderView): PackedView {
  const lists = { advice: [], texts: [], faults: [], nodes: [], alerts: [], notifications: [] };
  return { gate, score, counts, ...lists, omitted: omitted + nodes.length, isSettled };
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

function withName(fault: Fault, name: string | null): Fault {
  if (name === null) return fault;
  const named = (text: string): string => text.split(nameMark).join(name).replaceAll(spelledMark, nameMark);
  return { ...fault, summary: named(fault.summary), action: named(fault.action) };
}
