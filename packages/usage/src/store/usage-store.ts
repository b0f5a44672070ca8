import { createHistoryFile, type HistoryFile, type SqlStep } from "@ringrift/history/internal";
import { RingRiftError } from "@ringrift/protocol";
import type { BlockVersion } from "@ringrift/protocol/internal";
import {
  type Block,
  type BlockHeader,
  type BlockPatch,
  type PackedBlock,
  packRows,
  patchOf,
  unpackBlock,
} from "../ledger/block.ts";
import { dayId, isSameVersion, supersedes } from "../ledger/periods.ts";
import { columns, sections } from "../ledger/rows.ts";
import { QueryQueue } from "./query-queue.ts";

const formatVersion = 1;
const headerColumns = ["id", "observed", "revision", "nonce", "since", "until", "recorded"] as const;
const rowColumns = ["section", "key", "label", ...columns];
/** A query can use the index only with exactly these expressions. */
export const jobLossIndex: Readonly<Record<"loss" | "condition", string>> = {
  loss: "max(idle, hung, lost)",
  condition: `section = ${sections.indexOf("job")}`,
};
const schema = `
  create table block (id integer primary key, ${headerColumns.slice(1).map((name) => `${name} integer not null`)});
  create table state (block integer primary key, json text not null);
  create table amount (block integer, section integer, key text, label text not null,
    ${columns.map((name) => `${name} numeric not null`)}, primary key (block, section, key)) without rowid;
  create index jobLoss on amount (block, ${jobLossIndex.loss}) where ${jobLossIndex.condition};
  create table counter (name text primary key, expired real not null default 0, published real not null default 0)`;
const headerFields = headerColumns.map((name) => `'${name}', ${name}`).join();

interface UsageStoreOptions {
  readonly path: string;
  readonly spareBytes?: number;
  /** Called when an unusable file has been moved aside. */
  readonly onReplaced: (problem: string) => void;
}

/** The database and its blocks in ascending order. Nothing else changes them meanwhile. */
export interface Snapshot {
  readonly run: HistoryFile["run"];
  readonly headers: readonly BlockHeader[];
}

/** Returns the snapshot for a query's next statement. Writes can run between two calls. */
export type Reader = () => Promise<Snapshot>;

/** `usage.db`, accessed on its own thread. Every method can throw `HistoryError`. */
export class UsageStore {
  readonly #file: HistoryFile;
  #lastAccess: Promise<unknown> = Promise.resolve();
  readonly #queries = new QueryQueue<Snapshot>((use) => this.exclusive(use));
  #isClosed = false;
  /** The last write to the latest hour, if it was a patch. */
  #patch: BlockPatch | null = null;

  constructor(options: UsageStoreOptions) {
    this.#file = createHistoryFile({
      spareBytes: 0,
      ...options,
      version: formatVersion,
      schema,
      timeLimitMs: 30_000,
      retryMs: 5000,
    });
  }

  exclusive<Result>(use: (snapshot: Snapshot) => Result | Promise<Result>): Promise<Result> {
    const run: Snapshot["run"] = (steps) =>
      this.#isClosed
        ? Promise.reject(new RingRiftError("The server is stopping.", { code: "USAGE_UNAVAILABLE" }))
        : this.#file.run(steps);
    const result = this.#lastAccess.then(async () => {
      const sql = `select json_group_array(json_object(${headerFields}) order by id) as json from block`;
      const [found] = await run([{ sql }]);
      return use({ run, headers: JSON.parse(String(found?.json?.[0])) });
    });
    this.#lastAccess = result.catch(() => undefined);
    return result;
  }

  /** @throws RingRiftError if it is canceled or takes too long */
  query<Result>(use: (reader: Reader) => Promise<Result>, signal?: AbortSignal): Promise<Result> {
    return this.#queries.run(use, signal);
  }

  headers(): Promise<readonly BlockHeader[]> {
    return this.exclusive(({ headers }) => headers);
  }

  get(id: number): Promise<Block | null> {
    return this.exclusive((snapshot) => readBlock(snapshot, id));
  }

  /**
   * Does nothing unless the block supersedes the stored copy.
   *
   * @param base The version that its rows were loaded from. If that is the stored one, only their changes are written.
   */
  put(block: Block, base?: BlockVersion): Promise<void> {
    return this.exclusive(async ({ run, headers }) => {
      const stored = headers.find(({ id }) => id === block.id);
      if (!supersedes(block, stored)) return;
      const patch = base !== undefined && isSameVersion(base, stored) ? patchOf(block, base) : null;
      await run(patch === null ? writeSteps(block) : patchSteps(patch));
      if (block.id >= (this.#patch?.id ?? 0)) this.#patch = patch;
    });
  }

  /** A `PackedBlock` as JSON or, for a peer whose copy `base` is one write behind, a `BlockPatch`. */
  packed(id: number, base?: BlockVersion): Promise<string | null> {
    return this.exclusive((snapshot) =>
      this.#patch?.id === id && isSameVersion(this.#patch.base, base)
        ? JSON.stringify(this.#patch)
        : readPacked(snapshot, id),
    );
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#file.close();
  }
}

/** A `PackedBlock` as JSON, built on the database thread. */
async function readPacked({ run }: Snapshot, id: number): Promise<string | null> {
  // Some SQLite versions embed a subquery's result as a string unless json() marks it.
  const sql = `select json_object(${headerFields}, 'state', json(json),
    'rows', json((select json_group_array(json_array(${rowColumns})) from amount where amount.block = id))) as json
    from block join state on state.block = id where id = ?`;
  const [found] = await run([{ sql, values: [id] }]);
  return found?.json?.[0]?.toString() ?? null;
}

async function readBlock(snapshot: Snapshot, id: number): Promise<Block | null> {
  const json = await readPacked(snapshot, id);
  return json === null ? null : unpackBlock(JSON.parse(json));
}

export function deleteSteps(ids: readonly number[]): SqlStep[] {
  return ["block where id", "state where block", "amount where block"].map((rows) => ({
    sql: `delete from ${rows} = ?`,
    each: [ids],
  }));
}

/** Writing an hour also discards the day that was derived from it. */
export function writeSteps(block: Block): SqlStep[] {
  return [
    ...deleteSteps([block.id, dayId(block.id)]),
    ...insertSteps({ ...block, rows: packRows(block.rows) }),
  ];
}

function patchSteps(patch: BlockPatch): SqlStep[] {
  const zeros = patch.rows.filter(([, , , ...amounts]) => amounts.every((amount) => amount === 0));
  return [
    ...deleteSteps([dayId(patch.id)]),
    ...insertSteps(patch),
    {
      sql: "delete from amount where block = ? and section = ? and key = ?",
      values: [patch.id],
      each: [zeros.map(([section]) => section), zeros.map(([, key]) => key)],
    },
  ];
}

function insertSteps({ rows, ...block }: PackedBlock): SqlStep[] {
  return [
    {
      sql: `insert or replace into block values (${headerColumns.map(() => "?")})`,
      values: headerColumns.map((name) => block[name]),
    },
    { sql: "insert or replace into state values (?, ?)", values: [block.id, JSON.stringify(block.state)] },
    {
      sql: `insert or replace into amount values (?, ${rowColumns.map(() => "?")})`,
      values: [block.id],
      each: rowColumns.map((_, index) => rows.map((row) => row[index] ?? 0)),
    },
  ];
}
