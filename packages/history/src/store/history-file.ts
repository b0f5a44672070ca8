import { HistoryError } from "./history-error.ts";
import { createSqliteThread, settledWithin, type ThreadFailure } from "./sqlite-thread.ts";
import type { SqlColumns, SqlFailure, SqlStep } from "./sqlite-worker.ts";

/** The SQLite file of the history. It is opened when it is first needed, and again after a failure. */
export interface HistoryFile {
  /** Runs all steps or none, and returns the rows of each. @throws HistoryError within the time limit */
  run(steps: readonly SqlStep[]): Promise<readonly SqlColumns[]>;
  /** Runs one short statement of a user's query. These queue separately, so a write waits for at most one. */
  read(step: SqlStep): Promise<SqlColumns | undefined>;
  /** Ends the use of a file whose content makes no sense. */
  damaged(message: string): Promise<HistoryError>;
  /** True when a new file took the place of one that was in use, so that events are missing that were stored before. */
  lacksEvents(): boolean;
  close(): Promise<void>;
}

export interface HistoryFileOptions {
  readonly path: string;
  readonly version: number;
  /** SQL that makes the tables of an empty file. */
  readonly schema: string;
  /** Nothing is written while less than this is free on the disk. */
  readonly spareBytes: number;
  readonly workerSource?: string | undefined;
  readonly timeLimitMs: number;
  /** After it could not be opened, it is tried again no sooner than this. */
  readonly retryMs: number;
  /** Called with a sentence for people when a new file takes the place of one that could not be used. */
  readonly onReplaced: (problem: string) => void;
}

/** A program that stops does not wait longer for its disk. */
const closeLimitMs = 3000;

type Failure = SqlFailure | ThreadFailure;

export function createHistoryFile(options: HistoryFileOptions): HistoryFile {
  const { path, version, schema, spareBytes, retryMs, onReplaced } = options;
  const thread = createSqliteThread(options);
  /** Settles with what hinders the opening; with null once the file is open. */
  let opening: Promise<Failure | null> | null = null;
  let isHindered = false;
  let retryAt = 0;
  let lastRead: Promise<unknown> = Promise.resolve();
  let isUsed = false;
  let lacksEvents = false;

  async function open(): Promise<Failure | null> {
    const failure = failureIn(await thread.ask({ type: "open", path, version, schema, spareBytes }));
    if (failure?.kind !== "damaged" && failure?.kind !== "foreign") return failure;
    const kept = await setAside(failure);
    return kept ?? failureIn(await thread.ask({ type: "open", path, version, schema, spareBytes }));
  }
  /** Null when it is done. */
  async function setAside(why: Failure): Promise<Failure | null> {
    const failure = failureIn(await thread.ask({ type: "setAside", path }));
    if (failure === null)
      replaced(
        `History database ${path} is unusable: ${why.message}. It was moved to ${path}.bad, and a new one will be created.`,
      );
    return failure;
  }
  function replaced(problem: string): void {
    lacksEvents ||= isUsed;
    onReplaced(problem);
  }
  function opened(): Promise<Failure | null> {
    return opening === null || (isHindered && performance.now() >= retryAt) ? begin(open()) : opening;
  }
  function begin(work: Promise<Failure | null>): Promise<Failure | null> {
    isHindered = false;
    retryAt = performance.now() + retryMs;
    const begun = work.then((failure) => {
      if (opening === begun) isHindered = failure !== null;
      return failure;
    });
    opening = begun;
    return begun;
  }
  /** Several answers may say that the same file is damaged; only the first one ends its use. */
  async function replace(used: typeof opening, why: Failure): Promise<HistoryError> {
    if (opening === used) {
      if (why.kind === "missing") {
        replaced(
          `History database ${path} is unusable: ${why.message}. Switching to the file now at that path.`,
        );
        await begin(open());
      } else await begin(setAside(why).then((failure) => failure ?? open()));
    }
    return new HistoryError(`History database ${path} was unusable: ${why.message}.`, {
      code: "HISTORY_REPLACED",
      nextStep: "Retry the request: a new database is being created.",
    });
  }
  function errorOf({ kind, message }: Failure, isQuery: boolean = false): HistoryError {
    const text = `History database ${path} is unusable: ${message}.`;
    if (kind === "refused")
      return new HistoryError(
        `Failed to ${isQuery ? "query" : "store some history in"} ${path}: ${message}.`,
        {
          code: "HISTORY_REFUSED",
          nextStep: "This is a bug; please report it.",
        },
      );
    if (kind === "late")
      return new HistoryError(text, {
        code: "HISTORY_TIMEOUT",
        nextStep: "Check the disk for I/O errors.",
      });
    const nextStep = nextSteps[kind] ?? "Check the disk and the directory's permissions.";
    return new HistoryError(text, { code: "HISTORY_UNAVAILABLE", nextStep });
  }

  const file: HistoryFile = {
    run: async (steps) => {
      const hindrance = await opened();
      if (hindrance !== null) throw errorOf(hindrance);
      const used = opening;
      const result = await thread.ask({ type: "run", steps });
      if (isRows(result)) {
        isUsed = true;
        return result;
      }
      // What was asked behind the question that ended the use of the file finds none open.
      const isReplaced = result.kind === "other" && opening !== used;
      if (result.kind === "damaged" || result.kind === "missing" || isReplaced)
        throw await replace(used, result);
      // The file stays open where it can still be read. Else it is opened anew, as after its disk was away.
      if ((result.kind === "other" || result.kind === "ended") && opening === used) opening = null;
      throw errorOf(
        result,
        steps.every(({ sql }) => /^(?:select|with) /.test(sql)),
      );
    },
    read: async (step) => {
      const result = lastRead.then(() => file.run([step]));
      lastRead = result.then(
        () => {},
        () => {},
      );
      return (await result)[0];
    },
    damaged: (message) => replace(opening, { kind: "damaged", message }),
    lacksEvents: () => lacksEvents,
    close: async () => {
      if (opening !== null) await settledWithin(thread.ask({ type: "close" }), closeLimitMs);
      await thread.stop();
    },
  };
  return file;
}

const nextSteps: Readonly<Partial<Record<Failure["kind"], string>>> = {
  full: "Free up disk space.",
  locked: "Stop the process that is locking the database.",
};

function isRows(result: readonly SqlColumns[] | Failure): result is readonly SqlColumns[] {
  return Array.isArray(result);
}

function failureIn(result: readonly SqlColumns[] | Failure): Failure | null {
  return isRows(result) ? null : result;
}
