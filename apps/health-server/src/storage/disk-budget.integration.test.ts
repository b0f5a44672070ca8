import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { createSqliteStore } from "@ringrift/history";
import { UsageStore, usageSpace } from "@ringrift/usage/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { mebibyte } from "./budget-plan.ts";
import { budgetCheck, budgetFamilies, droppedNote } from "./budget-status.ts";
import { openDataVolume } from "./data-volume.ts";
import { DiskBudget } from "./disk-budget.ts";

const now = 1_800_000_000;

/** One run of a server. */
async function enforce(directory: string, mebibytes: number, spareBytes: number = 0) {
  const history = createSqliteStore({
    path: join(directory, "history.db"),
    spareBytes,
    onProblem: expect.fail,
  });
  const usage = new UsageStore({ path: join(directory, "usage.db"), spareBytes, onReplaced: expect.fail });
  const disk = { volume: openDataVolume(directory), history: history.space, usage: usageSpace(usage) };
  const warn = vi.fn();
  const budget = new DiskBudget({
    disk,
    settingBytes: mebibytes * mebibyte,
    wallSeconds: () => now,
    log: { warn },
  });
  await budget.enforce();
  await Promise.all([history.close(), usage.close()]);
  return { status: budget.status ?? expect.fail(), warn };
}

it.each([
  ["a new file", ""],
  ["a file of 0.2.0", "pragma auto_vacuum = none; vacuum"],
])("shrinks %s to the budget, even on a full disk, and remembers what it dropped", async (_, prepare) => {
  const directory = mkdtempSync(join(tmpdir(), "ringrift-budget-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  await enforce(directory, 100);
  const database = new DatabaseSync(join(directory, "history.db"));
  const hours = "with recursive n(i) as (select 1 union all select i + 1 from n where i < 8000)";
  database.exec(`${prepare};
    ${hours} insert into event select (${now} - i * 3600) * 1000, 1, i, ${now} - i * 3600, 1, null, null, hex(zeroblob(900)) from n;
    ${hours} insert into clusterMinute (minute) select ${now / 60} - i * 60 from n;
    ${hours} insert into nodeMinute (minute, node) select ${now / 60} - i, 1 from n`);
  database.close();
  mkdirSync(join(directory, "audit"));
  writeFileSync(join(directory, "audit/changes.v1.jsonl"), Buffer.alloc(2 * mebibyte));
  writeFileSync(join(directory, "usage.db.bad"), "unusable");
  expect(budgetCheck((await enforce(directory, 100)).status).state).toBe("healthy");

  const { status, warn } = await enforce(directory, 24, Number.MAX_SAFE_INTEGER);
  expect(status.stored).toMatchObject({ audit: 2 * mebibyte, bad: 0 });
  expect(status.stored.history / mebibyte).toSatisfy((size: number) => size > 7 && size < 10);
  expect([...status.dropped.keys()]).toEqual(["nodeMinute", "event"]);
  expect(warn).toHaveBeenCalledTimes(3);

  const restarted = await enforce(directory, 24);
  expect(restarted.warn).not.toHaveBeenCalled();
  expect(budgetCheck(restarted.status).state).toBe("degraded");
  expect(budgetFamilies(restarted.status)[2]?.samples[0]?.value).toBe(now - 86_400);
  expect(droppedNote(restarted.status, ["event"], now - 300 * 86_400)).toContain("dropped events");
  expect(droppedNote(restarted.status, ["event"], now - 30 * 86_400)).toBeUndefined();
});
