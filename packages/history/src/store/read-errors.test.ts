import { existsSync, readFileSync } from "node:fs";
import { stripTypeScriptTypes } from "node:module";
import { join } from "node:path";
import { scratchDirectory } from "@ringrift/files/test-kit";
import { expect, it, vi } from "vitest";
import { createHistoryFile } from "./history-file.ts";

const worker = stripTypeScriptTypes(readFileSync(new URL("sqlite-worker.ts", import.meta.url), "utf8"));

/** Makes queries fail as SQLite does after EIO. */
const injected = (failures: number, isReadable: boolean): string => `
  const { prototype } = process.getBuiltinModule("node:sqlite").StatementSync;
  const { all } = prototype;
  let failures = ${failures};
  prototype.all = function () {
    if (failures-- > 0) throw Object.assign(new Error("malformed"), { errcode: 11 });
    return all.call(this);
  };
  if (!${isReadable}) process.getBuiltinModule("node:fs").readSync = () => { throw new Error("EIO"); };
  process.getBuiltinModule("node:module").syncBuiltinESMExports();`;

it.each([
  ["retries after one read error", 1, true, [{ n: [1] }]],
  ["keeps a database that is unreadable", 2, false, "HISTORY_UNAVAILABLE"],
  ["quarantines a database that is readable and corrupt", 2, true, "HISTORY_REPLACED"],
])("%s", async (_, failures, isReadable, outcome) => {
  const path = join(scratchDirectory(), "history.db");
  const file = createHistoryFile({
    path,
    version: 1,
    schema: "create table t (a)",
    spareBytes: 0,
    timeLimitMs: 30_000,
    retryMs: 0,
    onReplaced: vi.fn(),
    workerSource: injected(failures, isReadable) + worker,
  });
  const result = await file.run([{ sql: "select 1 as n" }]).catch(({ code }) => code);
  await file.close();
  expect([result, existsSync(`${path}.bad`)]).toEqual([outcome, outcome === "HISTORY_REPLACED"]);
});
