import { DatabaseSync } from "node:sqlite";
import type { HistoryFile, SqlStep } from "@ringrift/history/internal";

type Columns = Awaited<ReturnType<HistoryFile["run"]>>[number];

/** Replaces `createHistoryFile` with a database in memory, which needs no thread and responds within the current task. */
export function createMemoryFile({ schema }: { readonly schema: string }): HistoryFile {
  const database = new DatabaseSync(":memory:");
  database.exec(schema);
  function runStep({ sql, values = [], each }: SqlStep): Columns {
    const statement = database.prepare(sql);
    const bindings =
      each === undefined
        ? [[]]
        : Array.from(each[0] ?? [], (_, index) => each.map((list) => list[index] ?? null));
    const rows = bindings.flatMap((more) => statement.all(...values, ...more));
    return Object.fromEntries(
      Object.keys(rows[0] ?? {}).map((name) => [name, rows.map((row) => row[name])]),
    ) as Columns;
  }
  return {
    run: async (steps) => steps.map(runStep),
    read: async (step) => runStep(step),
    damaged: (message) => Promise.reject(new Error(message)),
    lacksEvents: () => false,
    close: async () => database.close(),
  };
}
