/*
 * One SQLite file in a thread of its own: it runs what it is sent, one order after another, and decides nothing. The thread is
 * started from the text of this file, also where a program has no files beside it, so it imports only what Node brings.
 */
import { closeSync, mkdirSync, openSync, readSync, renameSync, rmSync, statfsSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { DatabaseSync, type StatementSync } from "node:sqlite";
import { pathToFileURL } from "node:url";
import { parentPort } from "node:worker_threads";

export type SqlValue = string | number | null;

export interface SqlStep {
  readonly sql: string;
  readonly values?: readonly SqlValue[];
  /** The step runs once for each entry of these equally long lists: first `values` are bound, then the entry of each list. */
  readonly each?: readonly ArrayLike<SqlValue>[];
  /** An insert that belongs to a deletion, and may therefore use the reserved space. */
  readonly freesSpace?: boolean;
  /** Statements that cannot run in a transaction. It must be the only step, and returns no rows. */
  readonly isMaintenance?: boolean;
}

/** The rows of one step: a list for each column. Empty when there are no rows. */
export type SqlColumns = Readonly<Record<string, readonly SqlValue[]>>;

export type SqlOrder =
  /** `schema` makes an empty file one of `version`. */
  | {
      readonly type: "open";
      readonly path: string;
      readonly version: number;
      readonly schema: string;
      /** So many bytes of the disk are left to others. */
      readonly spareBytes: number;
    }
  /** All steps, or none of them. */
  | { readonly type: "run"; readonly steps: readonly SqlStep[] }
  /** Closes the file and renames it, with what belongs to it, to `PATH.bad`. */
  | { readonly type: "setAside"; readonly path: string }
  | { readonly type: "close" };

export interface SqlFailure {
  readonly kind: /** The content is invalid. */
    | "damaged"
    /** Another version or another program made it. */
    | "foreign"
    /** It was deleted or replaced while it was open. */
    | "missing"
    /** No space is left. */
    | "full"
    /** The disk takes no writes, but what is there can be read. */
    | "unwritable"
    /** Another program has the file open. */
    | "locked"
    /** The same order will never work. */
    | "refused"
    | "other";
  readonly message: string;
}

export interface SqlAnswer {
  readonly id: number;
  readonly result: readonly SqlColumns[] | SqlFailure;
}

interface OpenFile {
  readonly path: string;
  readonly spareBytes: number;
  /** Which file this is, and which one holds its last changes. */
  readonly identity: string | null;
  readonly walIdentity: string | null;
  readonly database: DatabaseSync;
  readonly statements: Map<string, StatementSync>;
}
let file: OpenFile | null = null;
let lastOpen: Extract<SqlOrder, { type: "open" }> | null = null;
let lastScan: { readonly failure: SqlFailure | null; readonly validUntil: number } | null = null;
const maxStatements = 200;

parentPort?.on("message", ({ id, order }: { readonly id: number; readonly order: SqlOrder }) => {
  parentPort?.postMessage({ id, result: withConfirmedDamage(order) } satisfies SqlAnswer);
});

/** SQLite also reports EIO as corruption. Damage counts only if every byte is readable and the order fails again. */
function withConfirmedDamage(order: SqlOrder): SqlAnswer["result"] {
  if (order.type === "open") lastOpen = order;
  const result = carryOut(order);
  if (!("kind" in result) || result.kind !== "damaged" || lastOpen === null) return result;
  // Closing a second descriptor would release SQLite's lock.
  carryOut({ type: "close" });
  const startedAt = performance.now();
  if (lastScan === null || startedAt >= lastScan.validUntil) {
    const failure = readFailure(lastOpen.path) ?? readFailure(`${lastOpen.path}-wal`);
    // A scan can outlast the order's timeout, so the next order must not repeat a slow one.
    lastScan = { failure, validUntil: startedAt + 10 * (performance.now() - startedAt) };
  }
  const { failure } = lastScan;
  if (failure !== null) return failure;
  const reopened = carryOut(lastOpen);
  const repeated = order.type === "open" || "kind" in reopened ? reopened : carryOut(order);
  if (!("kind" in repeated)) lastScan = null;
  return repeated;
}

function readFailure(path: string): SqlFailure | null {
  const buffer = Buffer.allocUnsafe(1024 * 1024);
  try {
    const descriptor = openSync(path, "r");
    try {
      for (let position = 0, count = 1; count > 0; position += count)
        count = readSync(descriptor, buffer, { position });
    } finally {
      closeSync(descriptor);
    }
    return null;
  } catch (error) {
    return codeOf(error) === "ENOENT" ? null : failureOf(error);
  }
}

function carryOut(order: SqlOrder): SqlAnswer["result"] {
  try {
    switch (order.type) {
      case "open":
        return open(order);
      case "run":
        return run(order.steps);
      case "setAside":
        return setAside(order.path);
      case "close":
        return close();
    }
  } catch (error) {
    const failure = failureOf(error);
    // Only the open file takes no writes, as after its disk was away and came back: it has to be opened anew.
    return failure.kind === "unwritable" && file !== null && canBeWritten(file.path)
      ? { ...failure, kind: "other" }
      : failure;
  }
}

function open({
  path,
  version,
  schema,
  spareBytes,
}: Extract<SqlOrder, { type: "open" }>): SqlAnswer["result"] {
  close();
  makeFolder(dirname(path));
  const shortage = shortageOf(path, spareBytes);
  if (shortage !== null && identityOf(path) === null) return shortage;
  const isWritable = touch(path);
  const database = isWritable
    ? new DatabaseSync(path)
    : new DatabaseSync(`${pathToFileURL(path)}?immutable=1`, { readOnly: true });
  try {
    // Without a lock of its own, SQLite shares memory with others through a mapped file, and a full disk could end the program.
    database.exec("pragma locking_mode = exclusive; pragma busy_timeout = 1000; pragma cell_size_check = on");
    // Statements sort few rows, and a full temporary directory must not look like a fault of this file.
    database.exec("pragma temp_store = memory");
    const found = numberOf(database, "user_version");
    const tables = database.prepare("select count(*) as count from sqlite_master").get()?.count;
    if (found !== version && (found !== 0 || tables !== 0)) {
      database.close();
      return {
        kind: "foreign",
        message: found > version ? "it was written by a newer version" : "it is not a history database",
      };
    }
    if (found === 0) database.exec("pragma auto_vacuum = incremental");
    database.exec(
      "pragma journal_mode = wal; pragma synchronous = normal; pragma journal_size_limit = 5242880",
    );
    if (found === 0) database.exec(`begin; ${schema}; pragma user_version = ${version}; commit`);
  } catch (error) {
    database.close();
    throw error;
  }
  file = {
    path,
    spareBytes,
    identity: identityOf(path),
    walIdentity: identityOf(`${path}-wal`),
    database,
    statements: new Map(),
  };
  return [];
}

/**
 * Makes the file where there is none, for its owner alone; SQLite gives its files beside it the same rights.
 * @returns false when it can only be read. That takes a file that was closed well: nothing may be left in the one beside it.
 */
function touch(path: string): boolean {
  try {
    closeSync(openSync(path, "a", 0o600));
    return true;
  } catch (error) {
    const code = codeOf(error);
    if (
      (code === "EROFS" || code === "EACCES") &&
      identityOf(path) !== null &&
      identityOf(`${path}-wal`) === null
    )
      return false;
    throw error;
  }
}

function canBeWritten(path: string): boolean {
  try {
    return touch(path);
  } catch {
    return false;
  }
}

function numberOf(database: DatabaseSync, pragma: string): number {
  return Number(database.prepare(`pragma ${pragma}`).get()?.[pragma]);
}

/** Ends where no folder can be made, as below /proc, where a recursive `mkdir` does not. */
function makeFolder(path: string, hasParent: boolean = false): void {
  try {
    mkdirSync(path, { mode: 0o700 });
  } catch (error) {
    const code = codeOf(error);
    if (code === "EEXIST") return;
    if (code !== "ENOENT" || hasParent || dirname(path) === path) throw error;
    makeFolder(dirname(path));
    // Another thread can have created it meanwhile.
    makeFolder(path, true);
  }
}

function run(steps: readonly SqlStep[]): SqlAnswer["result"] {
  if (file === null) return { kind: "other", message: "the file is not open" };
  const { database, path, identity, spareBytes } = file;
  if (identityOf(path) !== identity) {
    leave(file);
    return { kind: "missing", message: "it was deleted or replaced while it was in use" };
  }
  if (steps[0]?.isMaintenance) return maintain(database, steps[0].sql);
  const grows = steps.some(({ sql, freesSpace }) => sql.startsWith("insert") && !freesSpace);
  const shortage = grows ? shortageOf(path, spareBytes) : null;
  if (shortage !== null) return shortage;
  database.exec("begin");
  try {
    const results = steps.map(runStep);
    database.exec("commit");
    return results;
  } catch (error) {
    try {
      database.exec("rollback");
    } catch {
      // Some failures, such as a full disk, have rolled back already.
    }
    throw error;
  }
}

/** Maintenance reads pages that nothing else may ever need, so damage in them does not discard the file. */
function maintain(database: DatabaseSync, sql: string): SqlAnswer["result"] {
  try {
    database.exec(`pragma temp_store = file; ${sql}`);
    return [];
  } catch (error) {
    return { ...failureOf(error), kind: "unwritable" };
  } finally {
    database.exec("pragma temp_store = memory");
  }
}

/** Null while there is room for this file and for others. */
function shortageOf(path: string, spareBytes: number): SqlFailure | null {
  if (spareBytes === 0) return null;
  const { bavail, bsize } = statfsSync(dirname(path));
  if (bavail * bsize >= spareBytes) return null;
  const spare = Math.round(spareBytes / 1024 / 1024);
  return { kind: "full", message: `less than the reserved ${spare} MB of disk space is free` };
}

function identityOf(path: string): string | null {
  const found = statSync(path, { throwIfNoEntry: false });
  return found === undefined ? null : `${found.dev}:${found.ino}`;
}

/** Closes a file that is no longer in its place. SQLite leaves its last changes there, and would write them into the next file. */
function leave({ path, walIdentity }: OpenFile): void {
  close();
  if (walIdentity !== null && identityOf(`${path}-wal`) === walIdentity) rmSync(`${path}-wal`);
}

function runStep({ sql, values = [], each }: SqlStep): SqlColumns {
  const statement = prepared(sql);
  if (each === undefined) return columnsOf(statement.all(...values));
  const count = each[0]?.length ?? 0;
  for (let index = 0; index < count; index += 1)
    statement.run(...values, ...each.map((list) => list[index] ?? null));
  return {};
}

/** Questions differ in their text by what is asked, so their number has a limit. */
function prepared(sql: string): StatementSync {
  const known = file?.statements.get(sql);
  if (known !== undefined) return known;
  if (file === null) throw new Error("the file is not open");
  if (file.statements.size >= maxStatements) file.statements.clear();
  const statement = file.database.prepare(sql);
  file.statements.set(sql, statement);
  return statement;
}

/** Lists cross to the other thread much faster than rows do. */
function columnsOf(rows: readonly Record<string, unknown>[]): SqlColumns {
  const names = Object.keys(rows[0] ?? {});
  return Object.fromEntries(names.map((name) => [name, rows.map((row) => row[name] as SqlValue)]));
}

function setAside(path: string): SqlAnswer["result"] {
  try {
    close();
  } catch {
    // A damaged file may refuse to close; it is renamed all the same.
  }
  for (const end of ["", "-wal", "-shm"]) rmSync(`${path}.bad${end}`, { recursive: true, force: true });
  for (const end of ["-wal", "-shm", ""]) {
    if (statSync(path + end, { throwIfNoEntry: false }) !== undefined)
      renameSync(path + end, `${path}.bad${end}`);
  }
  return [];
}

function close(): SqlAnswer["result"] {
  const closing = file;
  file = null;
  closing?.database.close();
  return [];
}

function codeOf(error: unknown): unknown {
  return error instanceof Error && "code" in error ? error.code : null;
}

/** By SQLite's result codes: the whole code where it is listed, else its lower byte. */
const kinds: Readonly<Record<number, SqlFailure["kind"]>> = {
  1: "refused",
  5: "locked",
  11: "damaged",
  13: "full",
  18: "refused",
  19: "refused",
  20: "refused",
  26: "damaged",
  // Failures to write, to flush and to cut a file.
  778: "unwritable",
  1034: "unwritable",
  1546: "unwritable",
};

function failureOf(error: unknown): SqlFailure {
  const message = error instanceof Error ? error.message : String(error);
  if (error instanceof TypeError) return { kind: "refused", message };
  if (codeOf(error) === "ENOSPC") return { kind: "full", message };
  const number = error instanceof Error && "errcode" in error ? Number(error.errcode) : 0;
  return { kind: kinds[number] ?? kinds[number & 0xff] ?? "other", message };
}
