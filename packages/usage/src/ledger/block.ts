// core: pure
import type { Shape } from "@ringrift/protocol";
import { type BlockVersion, blockVersionSchema } from "@ringrift/protocol/internal";
import { z } from "zod";
import { columns, type Row, Rows, type Section, sections } from "./rows.ts";

const causeSchema = z.object({
  name: z.string(),
  /** False if the node is only known to be down or drained. */
  isDiagnosed: z.boolean(),
  /** When the outage began. Absent if that was not observed. */
  since: z.number().optional(),
  /** A repair has failed, so an operator resolves the outage even if that repair is completed later. */
  neededOperator: z.boolean().optional(),
});
/** Why a node is out of service. */
export type Cause = Shape<typeof causeSchema>;

const stateSchema = z.object({
  /** The GPU count outlives a node's reports, and the cause outlives the reboot that clears the fault. */
  nodes: z.array(z.tuple([z.string(), z.number().min(0), causeSchema.nullable()])).readonly(),
  /** The end of each job's hung time in this block. */
  hungUntil: z.array(z.tuple([z.string(), z.number()])),
  /** The last progress of each job whose hang is attributed to a node fault. */
  stalledSince: z.array(z.tuple([z.string(), z.number()])),
  /** The end of the last gap in this block. */
  observedSince: z.number(),
  schedulerProblem: z.string().nullable(),
});
/** What the next sample needs, on this leader or the next one. */
export type BlockState = Shape<typeof stateSchema>;

const headerSchema = blockVersionSchema.extend({
  /** The accounted period, and its length without any time that is not accounted for. */
  since: z.number(),
  until: z.number(),
  recorded: z.number(),
});
export type BlockHeader = z.output<typeof headerSchema>;

/** The unit of storage and replication: one hour or one UTC day. */
export interface Block extends BlockHeader {
  state: BlockState;
  readonly rows: Rows;
}

export function emptyBlock(id: number, since: number): Block {
  const state = { nodes: [], hungUntil: [], stalledSince: [], observedSince: since, schedulerProblem: null };
  return {
    id,
    observed: 0,
    revision: 0,
    nonce: 0,
    since,
    until: since,
    recorded: 0,
    state,
    rows: new Rows(),
  };
}

const packedSchema = headerSchema.extend({
  state: stateSchema,
  rows: z.array(z.tuple([z.int(), z.string(), z.string()], z.number())),
});
/** Each row is its section's index, key, label and `columns`. */
export type PackedBlock = Shape<typeof packedSchema>;

/** A block with only the rows that may differ from the copy `base`. A row of zeros is a deletion. */
export interface BlockPatch extends PackedBlock {
  readonly base: BlockVersion;
}

export function patchOf(block: Block, base: BlockVersion): BlockPatch {
  return { ...block, base: blockVersionSchema.parse(base), rows: pack(block.rows.changes()) };
}

export function packRows(rows: Rows): PackedBlock["rows"] {
  return pack(rows.entries());
}

function pack(entries: Iterable<readonly [Section, Row]>): PackedBlock["rows"] {
  return Array.from(entries, ([section, row]) => [
    sections.indexOf(section),
    row.key,
    row.label,
    ...columns.map((column) => row[column]),
  ]);
}

/** Ignores sections and columns that a later version has added. @throws ZodError */
export function unpackBlock(json: unknown): Block {
  const packed = packedSchema.parse(json);
  const rows = new Rows();
  for (const [index, key, label, ...values] of packed.rows) {
    const section = sections[index];
    if (section === undefined) continue;
    const row = rows.row(section, key, label);
    for (const [at, column] of columns.entries()) row[column] += values[at] ?? 0;
  }
  rows.markSaved();
  return { ...packed, rows };
}

/** Overwrites the rows of the patch's base. @throws ZodError */
export function applyPatch({ rows }: Block, json: unknown): Block {
  const patch = unpackBlock(json);
  for (const section of sections)
    for (const row of patch.rows.of(section).values()) Object.assign(rows.row(section, row.key), row);
  return { ...patch, rows };
}
