import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { LeaderView } from "@ringrift/protocol";
import { leaderViewSchema } from "@ringrift/protocol/internal";
import { atOnce, inSlices, type Work } from "./slices.ts";

// A deflated view is a row of pieces. Each has the number of its list (1 byte), its length
// (4 bytes), and some items of that list as a deflated JSON array. One piece takes a few
// milliseconds, so the work can pause between two.

const KiB = 1024;
const MiB = 1024 * KiB;
/** 10,000 nodes with 8 different faults each take an eighth of it. */
export const maxViewBytes = 32 * MiB;
/** The same nodes take a seventh of it. */
const maxInflatedBytes = 256 * MiB;
const maxItems = 1_000_000;
/** A piece ends with the item that passes this length. */
const pieceLength = 256 * KiB;
/** A node with 2,000 faults of the longest texts fits. */
const maxPieceBytes = 8 * MiB;
const maxPieces = 4096;
const headerBytes = 5;

const { shape } = leaderViewSchema;
/** In the order of their numbers. A new list goes last: older servers skip it. */
const itemSchemas = [
  // The view with empty lists.
  leaderViewSchema,
  shape.faults.element,
  shape.nodes.element,
  shape.alerts.element,
  shape.notifications.element,
  shape.recovery.unwrap().shape.drains.element,
  shape.returned.unwrap().element,
  shape.owners.unwrap().unwrap().shape.queues.element,
  shape.topology.unwrap().element,
] as const;
type List = readonly unknown[];
type ItemOf<Schema> = Schema extends { parse(value: unknown): infer Item } ? Item : never;
type ListsOf<Schemas> = { readonly [Place in keyof Schemas]: readonly ItemOf<Schemas[Place]>[] };
type Lists = ListsOf<typeof itemSchemas>;

function listsOf(view: LeaderView): readonly List[] {
  const { faults, nodes, alerts, notifications, recovery, returned, owners, topology } = view;
  const head: LeaderView = {
    ...view,
    ...{ faults: [], nodes: [], alerts: [], notifications: [] },
    recovery: recovery && { ...recovery, drains: [] },
    returned: returned && [],
    owners: owners && { ...owners, queues: [] },
    topology: topology && [],
  };
  return [
    [head],
    faults,
    nodes,
    alerts,
    notifications,
    recovery?.drains ?? [],
    returned ?? [],
    owners?.queues ?? [],
    topology ?? [],
  ];
}

interface Pieces {
  readonly bytes: Buffer;
  readonly inflatedBytes: number;
  /** Items that did not fit their schema. */
  readonly unread: number;
}
/** Lists never change. So what came from the leader, or went to the others, is not deflated again for the disk. */
const piecesOfLists = new WeakMap<List, Pieces>();
const bytesOfViews = new WeakMap<LeaderView, Promise<Buffer | null>>();

/**
 * The whole view as bytes, made in short slices between the turns of the event loop, and once for
 * each view. Null beyond 256 MiB of JSON or 32 MiB of bytes.
 */
export function deflateView(view: LeaderView): Promise<Buffer | null> {
  const bytes = bytesOfViews.get(view) ?? inSlices(deflating(view));
  bytesOfViews.set(view, bytes);
  return bytes;
}

/** The view that {@link deflateView} got; null for other bytes. It does not pause, so it is for a program's start. */
export function inflateView(bytes: Buffer): LeaderView | null {
  return atOnce(inflating(bytes, null))?.view ?? null;
}

function* deflating(view: LeaderView): Work<Buffer | null> {
  const lists = listsOf(view);
  if (lists.reduce((sum, { length }) => sum + length, 0) > maxItems) return null;
  const all: Buffer[] = [];
  let room = maxInflatedBytes;
  for (const [number, list] of lists.entries()) {
    if (list.length === 0) continue;
    const pieces = piecesOfLists.get(list) ?? (yield* deflatingList(number, list, room));
    if (pieces === null || pieces.inflatedBytes > room) return null;
    piecesOfLists.set(list, pieces);
    room -= pieces.inflatedBytes;
    all.push(pieces.bytes);
  }
  const bytes = Buffer.concat(all);
  return bytes.length > maxViewBytes ? null : bytes;
}

function* deflatingList(number: number, list: List, room: number): Work<Pieces | null> {
  const pieces: Buffer[] = [];
  let inflatedBytes = 0;
  for (let next = 0; next < list.length; ) {
    const items: string[] = [];
    for (let length = 0; length < pieceLength && next < list.length; next += 1) {
      const item = JSON.stringify(list[next]);
      items.push(item);
      length += item.length;
    }
    const text = Buffer.from(`[${items.join()}]`);
    inflatedBytes += text.length;
    if (text.length > maxPieceBytes || inflatedBytes > room) return null;
    const piece = deflateRawSync(text);
    const header = Buffer.alloc(headerBytes, number);
    header.writeUInt32BE(piece.length, 1);
    pieces.push(header, piece);
    yield;
  }
  return { bytes: Buffer.concat(pieces), inflatedBytes, unread: 0 };
}

export interface InflatedView {
  readonly view: LeaderView;
  /** Items that did not fit their schema. One of them must not cost a server all the others. */
  readonly unread: number;
}

/** @param before The view that came last. Lists that have not changed are taken from it. */
export function* inflating(bytes: Buffer, before: LeaderView | null): Work<InflatedView | null> {
  const sections = bytes.length > maxViewBytes ? null : sectionsOf(bytes);
  if (sections === null) return null;
  const known = before === null ? [] : listsOf(before);
  const lists: List[] = [];
  const unread: number[] = [];
  const room = { bytes: maxInflatedBytes, items: maxItems };
  for (const [number, schema] of itemSchemas.entries()) {
    const section = sections.get(number) ?? [];
    const own = Buffer.concat(section);
    const old = known[number];
    const isSame = old !== undefined && piecesOfLists.get(old)?.bytes.equals(own) === true;
    const list = isSame ? old : yield* inflatingList(section, own, schema, room);
    if (list === null) return null;
    lists.push(list);
    unread.push(piecesOfLists.get(list)?.unread ?? 0);
  }
  const [[head], faults, nodes, alerts, notifications, drains, returned, queues, topology] =
    lists as unknown as Lists;
  if (head === undefined) return null;
  const [, , unreadNodes = 0] = unread;
  const view: LeaderView = {
    ...head,
    ...{ faults, nodes, alerts, notifications },
    ...(head.recovery && { recovery: { ...head.recovery, drains } }),
    ...(head.returned && { returned }),
    ...(head.owners && { owners: { ...head.owners, queues } }),
    ...(head.topology && { topology }),
    // Else they would count as healthy.
    omitted: head.omitted + unreadNodes,
  };
  bytesOfViews.set(view, Promise.resolve(bytes));
  return { view, unread: unread.reduce((sum, count) => sum + count) };
}

/** The pieces of each list, with their headers. */
function sectionsOf(bytes: Buffer): ReadonlyMap<number, readonly Buffer[]> | null {
  const pieces: Buffer[] = [];
  for (let from = 0; from < bytes.length; ) {
    if (from + headerBytes > bytes.length || pieces.length === maxPieces) return null;
    const to = from + headerBytes + bytes.readUInt32BE(from + 1);
    if (to > bytes.length) return null;
    pieces.push(bytes.subarray(from, to));
    from = to;
  }
  return Map.groupBy(pieces, (piece) => piece.readUInt8());
}

function* inflatingList(
  pieces: readonly Buffer[],
  bytes: Buffer,
  schema: (typeof itemSchemas)[number],
  room: { bytes: number; items: number },
): Work<List | null> {
  const list: unknown[] = [];
  const before = { ...room };
  for (const piece of pieces) {
    const read = readPiece(piece);
    if (read === null) return null;
    room.bytes -= read.bytes;
    room.items -= read.items.length;
    if (room.bytes < 0 || room.items < 0) return null;
    for (const item of read.items) {
      const { success, data } = schema.safeParse(item);
      if (success) list.push(data);
      yield;
    }
  }
  const unread = before.items - room.items - list.length;
  piecesOfLists.set(list, { bytes, inflatedBytes: before.bytes - room.bytes, unread });
  return list;
}

function readPiece(piece: Buffer): { readonly items: List; readonly bytes: number } | null {
  try {
    const text = inflateRawSync(piece.subarray(headerBytes), { maxOutputLength: maxPieceBytes });
    const items: unknown = JSON.parse(text.toString("utf8"));
    return Array.isArray(items) && items.length > 0 ? { items, bytes: text.length } : null;
  } catch {
    return null;
  }
}
