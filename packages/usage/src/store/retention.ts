import { type BlockHeader, emptyBlock } from "../ledger/block.ts";
import {
  dayId,
  dayOf,
  daySeconds,
  hourlyDays,
  hourlySince,
  isDay,
  retainedDays,
  retainedSince,
} from "../ledger/periods.ts";
import { addAmounts, sections } from "../ledger/rows.ts";
import { expireStep } from "./counters.ts";
import { readSums, totalSql } from "./sums.ts";
import { deleteSteps, type Snapshot, type UsageStore, writeSteps } from "./usage-store.ts";

/** Derives the totals of completed days, and deletes expired blocks. Every server does this itself. */
export async function compact(store: UsageStore, now: number): Promise<void> {
  while (await store.exclusive((snapshot) => compactOnce(snapshot, now)));
}

/** @returns Whether more remains to be done. */
async function compactOnce(snapshot: Snapshot, now: number): Promise<boolean> {
  const { headers, run } = snapshot;
  const days = headers.map(({ id }) => id).filter(isDay);
  const hoursByDay = [
    ...Map.groupBy(
      headers.filter(({ id }) => !isDay(id)),
      ({ id }) => dayId(id),
    ),
  ];
  const pending = hoursByDay.find(([day]) => day < dayOf(now) && !days.includes(day));
  if (pending !== undefined) {
    await deriveDay(snapshot, ...pending);
    return true;
  }
  // A block must be both old and followed by enough others, so that a clock that jumps ahead deletes almost nothing.
  const oldDays = days.slice(0, -retainedDays).filter((day) => day < retainedSince(now));
  const oldHours = hoursByDay
    .slice(0, -hourlyDays - 2)
    .flatMap(([day, hours]) => (day < hourlySince(now) - daySeconds ? hours.map(({ id }) => id) : []));
  if (oldDays.length > 0) await run([expireStep(oldDays), ...deleteSteps(oldDays)]);
  if (oldHours.length > 0) await run(deleteSteps(oldHours));
  return false;
}

async function deriveDay(snapshot: Snapshot, id: number, hours: readonly BlockHeader[]): Promise<void> {
  const day = emptyBlock(id, hours[0]?.since ?? id);
  for (const hour of hours) {
    for (const name of ["observed", "revision", "nonce", "recorded"] as const) day[name] += hour[name];
    day.until = hour.until;
  }
  const blocks = hours.map((hour) => hour.id);
  // If a section overflows, the smallest rows lose their names.
  for (const section of sections)
    for await (const page of readSums(snapshot, { section, blocks, order: `${totalSql} + lost desc` }))
      for (const row of page) addAmounts(day.rows.row(section, row.key, row.label), row);
  await snapshot.run(writeSteps(day));
}
