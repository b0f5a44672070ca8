import type { HistoryFile } from "./history-file.ts";

export interface DatabaseSize {
  readonly fileBytes: number;
  /** Without free pages, which only the same file can reuse. */
  readonly dataBytes: number;
  /** False for a file that 0.2.0 or earlier created, until it is rebuilt. */
  readonly canShrink: boolean;
}

/** The disk space of one SQLite file. Every method can throw `HistoryError`. */
export interface DatabaseSpace {
  size(): Promise<DatabaseSize>;
  /** Returns up to 2 MiB of free pages to the file system. */
  shrink(): Promise<unknown>;
  /** Rewrites the file so that it can shrink. This blocks the file, and needs twice `dataBytes` of free space. */
  rebuild(): Promise<unknown>;
  /** Commits a write that changes nothing. */
  probe(): Promise<unknown>;
}

const sizeSql = `select page_count * page_size as file, (page_count - freelist_count) * page_size as data, auto_vacuum
  from pragma_page_count, pragma_freelist_count, pragma_page_size, pragma_auto_vacuum`;

export function databaseSpace(run: HistoryFile["run"]): DatabaseSpace {
  const maintain = (sql: string): Promise<unknown> =>
    run([{ sql: `${sql}; pragma wal_checkpoint(truncate)`, isMaintenance: true }]);
  return {
    size: async () => {
      const [found] = await run([{ sql: sizeSql }]);
      return {
        fileBytes: Number(found?.file?.[0]),
        dataBytes: Number(found?.data?.[0]),
        canShrink: found?.auto_vacuum?.[0] !== 0,
      };
    },
    shrink: () => maintain("pragma incremental_vacuum(512)"),
    rebuild: () => maintain("pragma auto_vacuum = incremental; vacuum"),
    probe: () => run([{ sql: "pragma application_id = 0" }]),
  };
}
