import { overflowKey, sections } from "../ledger/rows.ts";
import { unavailable } from "./query-queue.ts";
import { blocksOf, type Scope } from "./scan.ts";
import type { Reader, Snapshot } from "./usage-store.ts";

/**
 * Compaction and the disk budget move time from named rows to the overflow row, so a table that is read in several
 * turns could omit it or count it twice. Readers that the returned function wraps throw instead.
 */
export function overflowGuard(scope: Scope): (reader: Reader) => Reader {
  const sql = `select json_group_array(json_array(id, revision = 0)) as json from block where id in (select value from json_each(?))
    and exists (select 1 from amount where amount.block = id and section = ${sections.indexOf(scope.section)} and key = '${overflowKey}')`;
  let checked: Snapshot | undefined;
  let expected: unknown;
  return (reader) => async () => {
    const snapshot = await reader();
    if (snapshot === checked || scope.keys !== undefined) return snapshot;
    const [found] = await snapshot.run([{ sql, values: [JSON.stringify(blocksOf(snapshot, scope))] }]);
    expected ??= found?.json?.[0];
    if (found?.json?.[0] !== expected)
      throw unavailable("The usage records were compacted during the query.");
    checked = snapshot;
    return snapshot;
  };
}
